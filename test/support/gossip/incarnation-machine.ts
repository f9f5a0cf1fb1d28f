/**
 * Models what two observers believe about a third node, the subject, under the rules in `claims.ts`. It enumerates
 * every reachable state, up to a maximum incarnation number.
 *
 * `said` is the set of all claims made so far. Each claim may reach any node at any time, any number of times, or
 * never. At any time, an observer may suspect the subject, declare the suspect dead, or restart with no memory. The
 * subject may crash, leave, or restart with any incarnation number, even a lower one.
 *
 * In a three-node cluster, every node is a subject. Claims about different subjects are independent, because each rule
 * reads and writes claims about only one. The full state space is therefore the product of three copies of this model,
 * and exploring one copy covers everything that can happen to it in the product.
 */
import {
  deadClaim,
  applyClaim,
  applyClaimAboutSelf,
  isLiving,
  suspectClaim,
  type MemberClaim,
  type MemberState,
} from '../../../pkg/algorithms/membership/claims.ts';

const STATES: readonly MemberState[] = ['alive', 'suspect', 'dead', 'left'];

/** A claim encoded as 4 * incarnation + the state's index in `STATES`, or -1 if nothing is known. */
export type Code = number;

export const NOTHING: Code = -1;

export const codeOf = (claim: MemberClaim | undefined): Code =>
  claim === undefined ? NOTHING : 4 * claim.incarnation + STATES.indexOf(claim.state);

/** The claims with codes 0 to 31, indexed by code. A 32-bit mask can represent any set of them. */
const CLAIMS: readonly MemberClaim[] = Array.from({ length: 32 }, (_, code) => ({
  state: STATES[code % 4]!,
  incarnation: Math.floor(code / 4),
}));

export const claimOf = (code: Code): MemberClaim => CLAIMS[code]!;

export interface MachineState {
  /** The subject's claim about itself, or `NOTHING` while it's down. */
  readonly own: Code;
  /** What the two observers believe about the subject. */
  readonly views: readonly [Code, Code];
  /** All claims made so far, as a bit set. */
  readonly said: number;
}

export interface Step {
  readonly name: string;
  readonly to: MachineState;
  /** The observer whose view this step updates. It's unset for restarts and for the subject's steps. */
  readonly observer?: 0 | 1;
  /** The claim that the observer received, if any. */
  readonly heard?: Code;
}

/** The initial state. The subject is alive in its first incarnation, and neither observer has heard of it yet. */
export const START: MachineState = {
  own: codeOf({ state: 'alive', incarnation: 1 }),
  views: [NOTHING, NOTHING],
  said: bit(codeOf({ state: 'alive', incarnation: 0 })) | bit(4),
};

export function bit(code: Code): number {
  return code === NOTHING ? 0 : 1 << code;
}

/** Returns an observer's view after it receives a claim. */
export function viewAfterClaim(view: Code, heard: Code): Code {
  return codeOf(applyClaim(view === NOTHING ? undefined : claimOf(view), claimOf(heard)).known);
}

/** Returns the subject's own claim after it receives a claim about itself. */
export function subjectAfterClaim(own: Code, heard: Code): Code {
  return own === NOTHING ? own : codeOf(applyClaimAboutSelf(claimOf(own), claimOf(heard)).known);
}

export function claimsIn(said: number): readonly Code[] {
  const codes: Code[] = [];
  for (let code = 0; said >> code !== 0; code++) if ((said >> code) & 1) codes.push(code);
  return codes;
}

/** Returns every possible next step that stays within `incarnationMax`. */
export function stepsFrom(state: MachineState, incarnationMax: number): readonly Step[] {
  const steps: Step[] = [...subjectSteps(state, incarnationMax)];
  for (const observer of [0, 1] as const) steps.push(...observerSteps(state, observer));
  return steps.filter(({ to }) => to.own < 4 * (incarnationMax + 1));
}

function subjectSteps(state: MachineState, incarnationMax: number): readonly Step[] {
  const { own, said } = state;
  const as = (name: string, next: Code): Step => ({
    name,
    to: { ...state, own: next, said: said | bit(next) },
  });
  if (own === NOTHING) {
    return Array.from({ length: incarnationMax }, (_, index) =>
      as('restarts', codeOf({ state: 'alive', incarnation: index + 1 })),
    );
  }
  const steps = claimsIn(said).map((code) => as('hears', subjectAfterClaim(own, code)));
  steps.push(as('crashes', NOTHING));
  const claim = claimOf(own);
  if (claim.state === 'alive') steps.push(as('leaves', codeOf({ ...claim, state: 'left' })));
  return steps;
}

function observerSteps(state: MachineState, observer: 0 | 1): readonly Step[] {
  const view = state.views[observer];
  const to = (next: Code): MachineState => ({
    ...state,
    views: observer === 0 ? [next, state.views[1]] : [state.views[0], next],
    said: state.said | bit(next),
  });
  const steps: Step[] = claimsIn(state.said).map((heard) => {
    return { name: 'hears', to: to(viewAfterClaim(view, heard)), observer, heard };
  });
  if (view === NOTHING) return steps;
  steps.push({ name: 'restarts', to: to(NOTHING) });
  const claim = claimOf(view);
  if (claim.state === 'alive') {
    steps.push({ name: 'accuses', to: to(codeOf(suspectClaim(claim))), observer });
  }
  if (claim.state === 'suspect') steps.push({ name: 'buries', to: to(endOf(view)), observer });
  return steps;
}

/** Exchanges views among all nodes until none of the views change. */
export function exchanged(state: MachineState): MachineState {
  let [own, [a, b]] = [state.own, state.views];
  for (;;) {
    const before = [own, a, b].join();
    for (const told of [a, b]) if (told !== NOTHING) own = subjectAfterClaim(own, told);
    for (const told of [own, a, b]) {
      if (told === NOTHING) continue;
      a = viewAfterClaim(a, told);
      b = viewAfterClaim(b, told);
    }
    if ([own, a, b].join() === before) return { ...state, own, views: [a, b] };
  }
}

/** Models an unresponsive subject. Each observer that considers it alive suspects it and then declares it dead. */
export function detected(state: MachineState): MachineState {
  return { ...state, views: [endOf(state.views[0]), endOf(state.views[1])] };
}

function endOf(view: Code): Code {
  return view !== NOTHING && isLiving(claimOf(view)) ? codeOf(deadClaim(claimOf(view))) : view;
}

/**
 * Returns every distinct reachable state.
 * @param visit Called for every step, including steps to states that were already visited.
 */
export function explore(
  incarnationMax: number,
  visit: (from: MachineState, step: Step) => void,
): readonly MachineState[] {
  const known = new Set<string>([keyOf(START)]);
  const states = [START];
  for (let next = 0; next < states.length; next++) {
    const from = states[next]!;
    for (const step of stepsFrom(from, incarnationMax)) {
      visit(from, step);
      const key = keyOf(step.to);
      if (known.has(key)) continue;
      known.add(key);
      states.push(step.to);
    }
  }
  return states;
}

/** The observers are symmetric, so states that differ only by swapping them get the same key. */
function keyOf({ own, views: [a, b], said }: MachineState): string {
  return `${own} ${Math.min(a, b)} ${Math.max(a, b)} ${said}`;
}
