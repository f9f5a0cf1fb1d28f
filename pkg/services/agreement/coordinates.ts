/** Runs one member's agreement algorithm, once per coordinate of its value. Experiments use the same algorithms. */
import { roundsToReach } from '../../algorithms/agreement/bounds/contraction.ts';
import type { AgreementPlan } from '../../algorithms/agreement/plan.ts';
import {
  agreementProcess,
  PROTOCOLS,
  type AgreementMessage,
} from '../../algorithms/agreement/protocol.ts';
import { fromNumber, sub } from '../../core/rational.ts';
import { millis, type Millis, type NodeId } from '../../core/ids.ts';
import type { Event, Process } from '../../core/process.ts';
import type { Coordinates } from './message.ts';
import { needsRange, type AgreeSettings } from './settings.ts';
import { isArray } from '../../core/json.ts';

interface RoundsOptions {
  readonly self: NodeId;
  readonly ids: readonly NodeId[];
  readonly settings: AgreeSettings;
  readonly input: Coordinates;
}

interface RoundsPort {
  /** Sends a message, where `body` is `[coordinate index, algorithm message]`. */
  readonly send: (to: NodeId, body: unknown) => void;
  readonly decide: (value: Coordinates) => void;
}

type Algorithm = Pick<AgreementPlan, 'model' | 'rule' | 'stop' | 'rounds'>;

/** The round limit. Each round at least halves the spread, so this is enough for any values that the settings allow. */
const ROUNDS_MAX = 64;

export class CoordinateRounds {
  readonly #port: RoundsPort;
  readonly #parse: (body: unknown) => AgreementMessage | undefined;
  readonly #rounds: readonly Process<AgreementMessage>[];
  readonly #decisions: (number | undefined)[];

  constructor({ self, ids, settings, input }: RoundsOptions, port: RoundsPort) {
    // Aim for half of epsilon, which leaves the other half for rounding error.
    const epsilon = settings.epsilon / 2;
    const algorithm = chooseAlgorithm(settings, epsilon);
    this.#port = port;
    this.#parse = (body) => PROTOCOLS[algorithm.model].parse(body);
    this.#decisions = input.map(() => undefined);
    this.#rounds = input.map((value) =>
      agreementProcess(self, {
        experiment: 'agreement',
        ids,
        f: settings.f,
        epsilon,
        inputs: { [self]: value },
        arithmetic: 'float',
        maxRounds: ROUNDS_MAX,
        roundMs: millis(0),
        liars: [],
        crashes: [],
        ...algorithm,
      }),
    );
  }

  start(now: Millis): void {
    for (const index of this.#rounds.keys()) this.#step(index, { kind: 'start' }, now);
  }

  receive(from: NodeId, given: unknown, now: Millis): void {
    if (!isArray(given) || typeof given[0] !== 'number') return;
    const body = this.#parse(given[1]);
    if (body !== undefined) this.#step(given[0], { kind: 'message', from, body }, now);
  }

  /** Passes an event to one coordinate's algorithm. Asynchronous algorithms set no timers, so we don't handle any. */
  #step(index: number, event: Event<AgreementMessage>, now: Millis): void {
    for (const effect of this.#rounds[index]?.step(event, now) ?? []) {
      if (effect.kind === 'send') this.#port.send(effect.to, [index, effect.body]);
      if (effect.kind !== 'emit' || effect.fact.kind !== 'decide') continue;
      // Adding 0 turns -0 into 0, which is what the other members see after JSON encoding.
      this.#decisions[index] = Number(effect.fact['value']) + 0;
      const decisions = this.#decisions;
      if (decisions.every((value) => value !== undefined)) this.#port.decide(decisions);
    }
  }
}

/** Always picks an asynchronous algorithm, because a program can't guarantee that its members never pause. */
function chooseAlgorithm(settings: AgreeSettings, epsilon: number): Algorithm {
  const { n, f, tolerate, range } = settings;
  if (f === 0) return { model: 'async-crash', rule: 'mean', stop: 'rounds', rounds: 1 };
  if (range === undefined || !needsRange(settings)) {
    const model = tolerate === 'lies' ? 'async-byzantine' : 'async-crash';
    return { model, rule: 'select', stop: 'local' };
  }
  const algorithm =
    tolerate === 'lies'
      ? ({ model: 'async-witness', rule: 'midpoint' } as const)
      : ({ model: 'async-crash', rule: 'select' } as const);
  const width = sub(fromNumber(range[1]), fromNumber(range[0]));
  const rounds = roundsToReach({ ...algorithm, n, f }, width, fromNumber(epsilon), ROUNDS_MAX);
  // Run at least one round. Otherwise a member would decide on its own input, even if that input is faulty.
  return { ...algorithm, stop: 'rounds', rounds: Math.max(1, rounds ?? ROUNDS_MAX) };
}
