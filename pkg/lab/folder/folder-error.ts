/** The errors for an output folder that can't be used. */
import { LabError, errorText } from '../../core/errors.ts';

export function cannotWriteInFolder(path: string, cause: unknown): LabError {
  return new LabError('ERR_RUN_FOLDER', `Can't write ${path}: ${errorText(cause)}`, { cause });
}

export function cannotUseFolder(path: string, cause: unknown): LabError {
  const message = `Can't use the run folder ${path}: ${errorText(cause)}`;
  return new LabError('ERR_RUN_FOLDER', message, { cause });
}
