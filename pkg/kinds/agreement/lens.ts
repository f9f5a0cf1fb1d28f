/** Lenses that let Byzantine nodes read and rewrite agreement messages. Each message family has its own lens. */
import {
  type Arithmetic,
  float,
  fromExact,
  nearestValue,
  rational,
} from '../../algorithms/agreement/arithmetic.ts';
import { DelphiGrid, type DelphiSpec } from '../../algorithms/agreement/rounds/delphi-grid.ts';
import type { AgreementMessage } from '../../algorithms/agreement/protocol.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Model } from '../../algorithms/agreement/plan.ts';
import { add, sub, toNumber, toText } from '../../core/rational.ts';
import type { Claim, Lens, LensFeature, Numbers } from '../../faults/lens.ts';

type AgreementLens<V> = Lens<AgreementMessage, V>;

/**
 * Returns the lens for a model's messages.
 * @param delphi The checkpoint layout for `async-delphi`.
 */
export function agreementLens<V>(
  model: Model,
  arithmetic: Arithmetic<V>,
  delphi: DelphiSpec = { rho0: 1, delta: 1 },
): AgreementLens<V> {
  return LENSES[model](arithmetic, delphi);
}

/** This is separate from `models/` because node processes need the lenses but not the checks or validation rules. */
const LENSES: Readonly<
  Record<Model, <V>(arithmetic: Arithmetic<V>, delphi: DelphiSpec) => AgreementLens<V>>
> = {
  'sync-crash': valueLens,
  'async-crash': valueLens,
  'sync-byzantine': valueLens,
  'async-byzantine': valueLens,
  'sync-omission': valueLens,
  'sync-mixed': valueLens,
  'sync-fca': valueLens,
  'sync-graph': valueLens,
  'async-witness': witnessLens,
  'sync-gradecast': gradecastLens,
  // Both ECHO and ECHO2 count as the sender's claim to a value, even if they only repeat another node's echo.
  'async-binary': common,
  'async-delphi': (arithmetic, delphi) => delphiLens(arithmetic, new DelphiGrid(delphi)),
};

/** Whether a model's messages support this feature. */
export function hasLensFeature(model: Model, feature: LensFeature): boolean {
  return agreementLens(model, float)[feature] !== undefined;
}

/** Handles plain values and the frozen values of halted nodes. */
function valueLens<V>(arithmetic: Arithmetic<V>): AgreementLens<V> {
  return {
    ...common(arithmetic),
    halted: ({ round }, value) => ({ kind: 'halted', round, value: arithmetic.toJson(value) }),
  };
}

/** In a broadcast, only `init` carries the node's own value. Echoes repeat other nodes' values. */
function witnessLens<V>(arithmetic: Arithmetic<V>): AgreementLens<V> {
  return {
    ...common(arithmetic),
    read: (body) => (body.kind === 'init' ? claimOf(arithmetic, body) : undefined),
    inNameOf: (body, origin) => ('origin' in body ? { ...body, origin } : body),
    isInitOrEcho: ({ kind }) => kind === 'init' || kind === 'echo',
    readyOriginOf: (body) => (body.kind === 'ready' ? body.origin : undefined),
    reported: (body) => (body.kind === 'report' ? body.ids : undefined),
    report: (body, ids) => (body.kind === 'report' ? { ...body, ids } : body),
  };
}

/** In gradecast, only the first message carries the node's own value. Later messages quote other nodes. */
function gradecastLens<V>(arithmetic: Arithmetic<V>): AgreementLens<V> {
  const { parse, toJson } = arithmetic;
  return {
    ...common(arithmetic),
    quoted(body) {
      if (body.kind !== 'heard' && body.kind !== 'vote') return undefined;
      const values = body.quotes.flatMap(([id, json]): readonly (readonly [NodeId, V])[] => {
        const value = parse(json);
        return value === undefined ? [] : [[id, value]];
      });
      return { phase: body.kind, values };
    },
    quote: (body, values) =>
      'quotes' in body
        ? { ...body, quotes: values.map(([id, value]) => [id, toJson(value)] as const) }
        : body,
  };
}

/**
 * A message that covers all checkpoints (the first ECHO of a round, and most ECHO2 messages) claims the value that its
 * weights produce. To forge a value, a node sends what it would have sent if that value had been its input.
 */
function delphiLens<V>(arithmetic: Arithmetic<V>, grid: DelphiGrid): AgreementLens<V> {
  return {
    ...common(arithmetic),
    read(body) {
      if (!('values' in body) || body.restBut === undefined) return undefined;
      const weights = body.values.flatMap(([checkpoint, json]) => {
        const weight = rational.parse(json);
        return weight === undefined ? [] : [[checkpoint, weight] as const];
      });
      const output = grid.output(new Map(weights));
      return output === undefined
        ? undefined
        : { round: body.round, value: nearestValue(arithmetic, output) };
    },
    write(body, value) {
      if (!('values' in body)) return body;
      const weights = grid.weightsOf(arithmetic.toExact(value));
      const values = [...weights].map(
        ([checkpoint, weight]) => [checkpoint, toText(weight)] as const,
      );
      return { ...body, values, restBut: [...weights.keys()] };
    },
  };
}

function common<V>(arithmetic: Arithmetic<V>): AgreementLens<V> {
  return {
    read: (body) => claimOf(arithmetic, body),
    write: (body, value) => ('value' in body ? { ...body, value: arithmetic.toJson(value) } : body),
    roundOf: ({ round }) => round,
    atRound: (body, round) => ({ ...body, round }),
    raw(body, content) {
      const field = ['value', 'values', 'ids', 'quotes'].find((name) => name in body) ?? 'value';
      const message = Object.assign({ ...body }, { [field]: content });
      if (content === undefined) Reflect.deleteProperty(message, field);
      return message;
    },
    numbers: numbersOf(arithmetic),
  };
}

function claimOf<V>({ parse }: Arithmetic<V>, body: AgreementMessage): Claim<V> | undefined {
  const value = 'value' in body ? parse(body.value) : undefined;
  return value === undefined ? undefined : { round: body.round, value };
}

function numbersOf<V>(arithmetic: Arithmetic<V>): Numbers<V> {
  const { compare, midpoint, parse, toExact } = arithmetic;
  return {
    compare,
    midpoint,
    shift: (value, from, to) =>
      fromExact(arithmetic, add(toExact(value), sub(toExact(to), toExact(from)))),
    toNumber: (value) => toNumber(toExact(value)),
    of(value) {
      const parsed = parse(value);
      if (parsed === undefined) throw new RangeError(`Expected a finite number, but got ${value}`);
      return parsed;
    },
  };
}
