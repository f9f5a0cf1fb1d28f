/** Runs the algorithm of the experiments for one member: once for each coordinate of its value. */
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
  /** A body is `[coordinate, message]`. */
  readonly send: (to: NodeId, body: unknown) => void;
  readonly decide: (value: Coordinates) => void;
}

type Algorithm = Pick<AgreementPlan, 'model' | 'rule' | 'stop' | 'rounds'>;

/** Enough for all values that the settings allow, as every round at least halves the spread. */
const ROUNDS_MAX = 64;

export class CoordinateRounds {
  readonly #port: RoundsPort;
  readonly #parse: (body: unknown) => AgreementMessage | undefined;
  readonly #rounds: readonly Process<AgreementMessage>[];
  readonly #decisions: (number | undefined)[];

  constructor({ self, ids, settings, input }: RoundsOptions, port: RoundsPort) {
    // The algorithm aims at half of epsilon. The other half covers rounding.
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

  /** Asynchronous algorithms set no timers. */
  #step(index: number, event: Event<AgreementMessage>, now: Millis): void {
    for (const effect of this.#rounds[index]?.step(event, now) ?? []) {
      if (effect.kind === 'send') this.#port.send(effect.to, [index, effect.body]);
      if (effect.kind !== 'emit' || effect.fact.kind !== 'decide') continue;
      // Adding 0 turns -0 into 0, as JSON does for the other members.
      this.#decisions[index] = Number(effect.fact['value']) + 0;
      const decisions = this.#decisions;
      if (decisions.every((value) => value !== undefined)) this.#port.decide(decisions);
    }
  }
}

/** Only asynchronous algorithms: no program can promise that its members are never paused. */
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
  // Without any round, the own input would be the decision, even a wrong one.
  return { ...algorithm, stop: 'rounds', rounds: Math.max(1, rounds ?? ROUNDS_MAX) };
}
