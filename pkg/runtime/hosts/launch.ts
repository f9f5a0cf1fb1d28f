/**
 * Starts programs on remote hosts using a command prefix, such as `ssh {host}` or `srun -w {host}`. This reuses
 * whatever access the user already has.
 */
import { LabError } from '../../core/errors.ts';
import { HOST_NAME, HOST_NAME_RULE } from '../../core/host-name.ts';

/** A launch command, split into words. `{host}` is a placeholder for the hostname. */
export type LaunchPrefix = readonly string[];

const HOST_PLACEHOLDER = '{host}';

/**
 * Splits a command into words at unquoted whitespace. Only quotes and backslash escapes are interpreted.
 * @throws {LabError} `ERR_LAUNCH`.
 */
export function parseLaunch(text: string): LaunchPrefix {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < text.length; i += 1) {
    const char = text.charAt(i);
    const isEscape = char === '\\' && quote !== "'" && i + 1 < text.length;
    if (isEscape && (quote === '' || '"\\$`'.includes(text.charAt(i + 1)))) {
      i += 1;
      word = (word ?? '') + text.charAt(i);
    } else if (char === quote) quote = '';
    else if (quote === '' && (char === '"' || char === "'")) {
      quote = char;
      word ??= '';
    } else if (quote === '' && /\s/.test(char)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = (word ?? '') + char;
  }
  if (quote !== '') throw new LabError('ERR_LAUNCH', `--launch has an unmatched quote: ${text}`);
  if (word !== undefined) words.push(word);
  if ((words[0] ?? '') === '') {
    throw new LabError('ERR_LAUNCH', "--launch is empty. Pass a command such as 'ssh {host}'.");
  }
  return words;
}

/** Returns the launch command for one host. @throws {LabError} `ERR_LAUNCH` if the hostname is invalid. */
export function launchCommandFor(host: string, prefix: LaunchPrefix): readonly string[] {
  if (!HOST_NAME.test(host)) {
    throw new LabError('ERR_LAUNCH', `${host} isn't a valid hostname. Use ${HOST_NAME_RULE}`);
  }
  return prefix.map((word) => word.replaceAll(HOST_PLACEHOLDER, () => host));
}
