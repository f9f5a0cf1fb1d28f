/** The messages of gossip averaging (`averaging.ts`). */
import { tryParse, messages, that, type TypeOf } from '../../../wire/schema.ts';

/** More than the sum of all weights in any run. */
const WEIGHT_MAX = 1e9;

const finite = that((value): value is number => Number.isFinite(value), 'a finite number');
const weight = that(
  (value): value is number => typeof value === 'number' && value >= 0 && value <= WEIGHT_MAX,
  'a weight',
);

const averagingMessage = messages({
  offer: { value: finite },
  /** Carries mass. It must arrive at most once, as a duplicate would add mass. The weight is 0 except in push-sum. */
  mass: { mass: finite, weight },
});
export type AveragingMessage = TypeOf<typeof averagingMessage>;
export type MassMessage = Extract<AveragingMessage, { readonly kind: 'mass' }>;

export const parseAveragingMessage = tryParse(averagingMessage);
