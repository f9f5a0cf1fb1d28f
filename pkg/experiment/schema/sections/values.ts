/** Value schemas that are shared by several sections of an experiment file. */
import * as z from 'zod';
import { rational } from '../../../algorithms/agreement/arithmetic.ts';
import { ZERO, normalizeNumberText } from '../../../core/rational.ts';
import { NODE_ID_PATTERN, NODE_ID_RULE, nodeId } from '../../../core/ids.ts';
import { HOST_NAME, HOST_NAME_RULE } from '../../../core/host-name.ts';
import { isIp } from '../../../core/ip.ts';

/** The longest time that a setting can specify, in ms (one day). */
export const TIME_MS_MAX = 86_400_000;

const HOST_PATTERN = /^[A-Za-z0-9][A-Za-z0-9._:-]{0,252}$|^::[0-9A-Fa-f:.]*$/;

/** An input value. Strings are meaningful only with `arithmetic: rational`. */
export const valueSchema = z
  .union([z.number(), z.string().overwrite(normalizeNumberText).refine(isExact)])
  .meta({
    title: 'a number or, with rational arithmetic, a string such as "1/3"',
  });

export const positiveValueSchema = z
  .union([z.number().gt(0), z.string().overwrite(normalizeNumberText).refine(isPositive)])
  .meta({ title: 'a positive number or, with rational arithmetic, a string such as "1/1000"' });

export const nodeIdSchema = z
  .string()
  .regex(NODE_ID_PATTERN)
  .transform(nodeId)
  .meta({ title: `a node ID: ${NODE_ID_RULE}` });

/** An address that a process listens on and that others connect to. */
export const hostSchema = z.string().regex(HOST_PATTERN).refine(isHost).meta({
  title: 'a hostname or an IP address such as 127.0.0.1',
});

/** A hostname in the form that a program such as `ssh` expects. */
export const hostNameSchema = z
  .string()
  .regex(HOST_NAME)
  .meta({ title: `a hostname: ${HOST_NAME_RULE}` });

/** The address that a process listens on, if it differs from the address that others connect to. */
export const listenSchema = z
  .string()
  .refine(isIp)
  .optional()
  .meta({ title: 'an IP address such as 0.0.0.0' });

/** A TCP port. 0 lets the operating system choose a free port. */
export const portSchema = z.int().min(0).max(65_535);

/** A fraction or probability. */
export const shareSchema = z.number().min(0).max(1);

export const millisSchema = z.number().min(0).max(TIME_MS_MAX);

/** Sets how to handle an experiment that violates an assumption of its fault model. */
export const outsideModelSchema = z
  .enum(['refuse', 'label'])
  .default('refuse')
  .meta({
    summary: '`label` runs an experiment that violates its model, without guarantees.',
    description:
      'What to do if the experiment violates an assumption of its fault model. `refuse` rejects the experiment. ' +
      '`label` runs it anyway, and labels the result to show that no guarantees apply.',
  });

function isExact(text: string): boolean {
  return rational.parse(text) !== undefined;
}

function isPositive(text: string): boolean {
  const value = rational.parse(text);
  return value !== undefined && rational.compare(value, ZERO) > 0;
}

/** A string of digits and dots must be a valid IPv4 address. A string with colons must be a valid IPv6 address. */
function isHost(text: string): boolean {
  return /^[\d.]+$/.test(text) || text.includes(':') ? isIp(text) : true;
}

/**
 * A word that stands for a number, such as `max`. It's replaced before validation (see `dependent-defaults.ts`).
 * @param message Explains why the word couldn't be replaced, if validation still finds it.
 */
export function resolvedWord<Word extends string>(
  word: Word,
  message: string,
): z.ZodType<never, Word> {
  return z.enum([word]).transform((_, context): never => {
    context.addIssue({ code: 'custom', message, params: { isUnresolved: true } });
    return z.NEVER;
  });
}

/** The `stop` setting for a run of fixed length. */
export function fixedLengthSchema(
  unit: string,
  max: number,
): z.ZodType<{ after: number }, { after: number }> {
  return z.strictObject({
    after: z
      .int()
      .min(1)
      .max(max)
      .meta({
        description: `Runs exactly this many ${unit}. Safety and the proven rate are still checked, but the final distance is only measured.`,
        unit,
      }),
  });
}
