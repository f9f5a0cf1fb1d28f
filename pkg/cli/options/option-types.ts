/** Helpers for defining yargs options. Spread the result to add a default or choices. */

export const stringOption = (describe: string) =>
  ({ type: 'string', requiresArg: true, describe }) as const;

export const numberOption = (describe: string) =>
  ({ type: 'number', requiresArg: true, describe }) as const;

export const flagOption = (describe: string) =>
  ({ type: 'boolean', default: false, describe }) as const;
