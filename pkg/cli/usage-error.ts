/** A command line that the program does not understand. */
import { LabError } from '../core/errors.ts';

/** An invalid command line. The message says how to correct it. */
export class UsageError extends LabError {
  constructor(message: string) {
    super('ERR_USAGE', message);
    this.name = 'UsageError';
  }
}
