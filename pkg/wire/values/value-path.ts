/** Paths within a value, such as `value.users[3].name`, and the errors that report them. */
import { LabError } from '../../core/errors.ts';

/** A path as a linked list, from its last step back to the root, which has no parent. */
export interface ValuePath {
  readonly parent: ValuePath | undefined;
  readonly key: string | number;
}

const FORMATTED_STEPS_MAX = 20;

/** The path of the value itself. */
export const ROOT_PATH: ValuePath = { parent: undefined, key: 'value' };

/** Creates the error for a value that can't be packed. */
export function unencodableError(path: ValuePath, reason: string): LabError {
  return new LabError('ERR_UNENCODABLE', `${formatPath(path)}: ${reason}`);
}

/** Creates the error for malformed plain data. */
export function badValueError(path: ValuePath, reason: string, cause?: unknown): LabError {
  return new LabError('ERR_BAD_VALUE', `${formatPath(path)}: ${reason}`, { cause });
}

/** Creates the error for a function that the options don't allow. */
export function codeRefusedError(path: ValuePath, reason: string): LabError {
  return new LabError('ERR_CODE_REFUSED', `${formatPath(path)}: ${reason}`);
}

function formatPath(path: ValuePath): string {
  const steps: string[] = [];
  for (let at: ValuePath | undefined = path; at?.parent !== undefined; at = at.parent) {
    steps.push(formatStep(at.key));
  }
  const hidden = steps.length - FORMATTED_STEPS_MAX;
  const gap = hidden > 0 ? ` (${hidden} levels) ` : '';
  return `${ROOT_PATH.key}${gap}${steps.slice(0, FORMATTED_STEPS_MAX).toReversed().join('')}`;
}

function formatStep(key: string | number): string {
  if (typeof key === 'number') return `[${key}]`;
  return /^[A-Za-z_$][\w$]{0,60}$/.test(key) ? `.${key}` : `[${JSON.stringify(key.slice(0, 60))}]`;
}
