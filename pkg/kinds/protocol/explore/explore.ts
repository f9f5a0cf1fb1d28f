/**
 * Model checking of a user's protocol, under the faults of its experiment. A state holds all that checks can see: the
 * local state of each node (`nodes.ts`), what has happened so far (`histories.ts`), and the messages in transit
 * (`transitions.ts`). What code never reads is left out; when it does read it, the search begins again.
 */
import { LabError } from '../../../core/errors.ts';
import { joinWords, ellipsize } from '../../../core/wording.ts';
import { drawnInputs, hasPauses, type Coverage } from '../../../experiment/coverage.ts';
import type { ExploreTask, KindExploration } from '../../../experiment/explore.ts';
import { searchStates, type TransitionSystem } from '../../../sim/explore/search.ts';
import { Realm } from '../../../user-code/realm.ts';
import { FLOATS } from './choices.ts';
import { Guard } from './guard.ts';
import { Histories } from './histories.ts';
import { IdleMail } from './idle-mail.ts';
import { WorldJudge } from './judge.ts';
import { modelOf, type ExploredModel, type Reading, CHANGED, readingsWith } from './model.ts';
import { NodeSpace } from './nodes.ts';
import { OwnChecks } from './own-checks.ts';
import { describeTransition, isAboutMail, readingsBehind } from './step-text.ts';
import { WorldTransitions, type Transition, type World } from './transitions.ts';
import { growthOf } from './growth.ts';

type Task = ExploreTask<'protocol'>;

/** @throws {LabError} `ERR_EXPLORE` for an external program, and if there is nothing to wait for. */
export function exploreProtocol(task: Task): KindExploration {
  const { plan } = task.setup;
  if (plan.code === undefined) {
    const message =
      'only protocols in JavaScript and TypeScript can be explored (protocol.file), not programs; try seeds with sim';
    throw new LabError('ERR_EXPLORE', message);
  }
  if (plan.until === 'answered' && plan.requests.length === 0) {
    const message =
      'the protocol waits for requests, but the experiment has none: add some to protocol.requests';
    throw new LabError('ERR_EXPLORE', message);
  }
  const guard = new Guard();
  return guard.run(() => exploreAndLearn(task, guard));
}

function* exploreAndLearn(task: Task, guard: Guard): KindExploration {
  const reads = new Set(readingsBehind(task.limits.prefix ?? []));
  for (;;) {
    const model = modelOf(task, reads);
    const found = yield* exploreModel(task, model, guard, reads);
    if (reads.size === model.reads.size || task.limits.shouldStop?.() === true) return found;
  }
}

/** @param reads Receives what the code reads. The result is worthless if that is more than the model knows. */
function* exploreModel(
  task: Task,
  model: ExploredModel,
  guard: Guard,
  reads: Set<Reading>,
): KindExploration {
  const { config, limits } = task;
  const onRead = (what: Reading): void => void reads.add(what);
  const own = new OwnChecks(model.plan, guard, onRead, readingsWith(CHANGED, model.reads));
  const hasInvariants = own.invariants.length > 0;
  const hasChecks = own.checks.length + own.unseen.size > 0;
  const nodes = new NodeSpace(model, { guard, onRead, hasInvariants, hasChecks });
  const histories = new Histories(model, nodes);
  const idle = new IdleMail(nodes);
  const transitions = new WorldTransitions(model, nodes, histories, idle);
  own.probe(histories.asRun(histories.empty));
  for (;;) {
    idle.beginSearch();
    const judge = new WorldJudge(model, nodes, histories, own);
    const system: TransitionSystem<World, Transition> = {
      initial: transitions.initial,
      encode: (world) => transitions.encode(world),
      decode: (vector) => transitions.decode(vector),
      expand: (world, visit) => transitions.expand(world, visit),
      isEnd: (world) => transitions.isEnd(world),
      isFault: (transition) => transitions.isFault(transition),
      judge: (world, transition, isNew) =>
        judge.judgeTransition(transition) ??
        (isNew ? judge.judgeState(world, transitions.isEnd(world)) : undefined),
      judgeTrap: (worlds) => judge.judgeTrap(worlds),
      describe: (transition) => describeTransition(transition, nodes),
      get isOutdated() {
        return idle.hasErred || reads.size > model.reads.size;
      },
    };
    const { violation, ...found } = yield* searchStates(system, limits);
    // The search that found a counterexample may have known more messages that must not be skipped.
    const stuckAt =
      found.complete && violation === undefined ? limits.prefix?.[found.depth] : undefined;
    if (stuckAt !== undefined) idle.keep((mail) => isAboutMail(stuckAt, mail, nodes));
    const canRepeat = reads.size === model.reads.size && limits.shouldStop?.() !== true;
    if (idle.hasErred && canRepeat) continue;
    return {
      ...found,
      ...(system.isOutdated === true ? { complete: false } : violation && { violation }),
      ...(!found.complete && { growth: growthOf(nodes) }),
      localStates: nodes.size,
      checks: judge.asked,
      audited: idle.audited,
      covered: {
        ...coverageOf(config, model),
        checks: judge.checkNames,
        ...(transitions.hasLimitedCopies && { copies: model.copies }),
      },
      doubts: [
        ...doubtsAbout(model, nodes),
        model.crashes > model.plan.f &&
          judge.checkNames.includes('termination') &&
          `Termination was not demanded of runs with more crashes than protocol.f = ${model.plan.f}. To demand it: --set protocol.f=${model.crashes}`,
        ...doubtsAboutTimers(config, nodes, hasChecks),
        ...judge.doubts(found.complete && violation === undefined),
      ].filter((doubt) => doubt !== false),
    };
  }
}

function coverageOf(config: Task['config'], model: ExploredModel): Omit<Coverage, 'checks'> {
  const { plan, crashes, restarts, duplicates, ordered, loss } = model;
  const drawn = [
    ...drawnInputs(config),
    ...(config.protocol.load === undefined ? [] : ['protocol.load']),
  ];
  return {
    nodes: plan.ids.length,
    requests: plan.requests.length,
    ordered,
    loss,
    crashes,
    restarts,
    duplicates,
    drawn,
  };
}

/** What the protocol uses, and no state holds. */
function doubtsAbout(
  { plan, reads }: ExploredModel,
  { choices, digest }: NodeSpace,
): readonly string[] {
  const realm = Realm.of(plan.code ?? '');
  return [
    reads.has('clock') &&
      'The protocol reads the time. Only one reading was tried, in which messages take no time.',
    choices.hasDrawnFloats &&
      `Of all random numbers, only ${joinWords(FLOATS.map(String))} were tried. Use node.pick instead, which is tried in full. Jitter is fine if the number goes straight into one timer, as in node.after(100 + 50 * Math.random(), name).`,
    choices.isPartial && 'A step makes so many random choices that not all were tried.',
    ...[...digest.opaque].map(
      (kind) =>
        `A node keeps ${kind}, whose content cannot be compared. Use plain data, methods or ordinary functions.`,
    ),
    ...[...digest.hiddenThis].map(
      (source) =>
        `A node keeps an arrow function whose "this" can't be read: ${ellipsize(source.replaceAll(/\s+/g, ' '), 80)}. Write const self = this above it, and use self.`,
    ),
    ...realm
      .addedGlobals()
      .map(
        (name) =>
          `The protocol stores ${name}, which all nodes would share. Keep it in node.state.`,
      ),
    realm.hasPromises &&
      'The protocol makes promises. A rejection that nobody handles would go unnoticed.',
    plan.answerMs !== undefined &&
      'Requests had to be answered, but not in time. To do without the deadline: --set protocol.answerMs=null',
    plan.sendsMax !== undefined && 'Messages were not counted (protocol.sendsMax).',
  ].filter((doubt) => doubt !== false);
}

/** Where a clock would make a difference to the timers that the protocol sets. */
function doubtsAboutTimers(
  config: Task['config'],
  { timerUse }: NodeSpace,
  hasChecks: boolean,
): readonly string[] {
  const { forMs = Infinity } = config.protocol;
  return [
    timerUse.overlaps &&
      hasPauses(config) &&
      "No node was paused. A pause can change the order of a node's timers.",
    timerUse.spins &&
      'A node waits by setting a timer of 0 ms again and again, so in a run no time would pass. Use at least 1 ms.',
    hasChecks &&
      timerUse.longestMs >= forMs &&
      `A timer of ${timerUse.longestMs} ms was allowed to fire, but a run ends after ${forMs} ms (protocol.forMs).`,
  ].filter((doubt) => doubt !== false);
}
