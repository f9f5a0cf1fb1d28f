/** The figures for a counterexample: the same sequence diagram and state table as a failed run has. */
import { isSameJson, type Json } from '../../core/json.ts';
import { compareNodeIds, nodeId } from '../../core/ids.ts';
import { messageLabel, shortenedLines } from '../../experiment/view/sequence-parts.ts';
import type { Figure, SequenceStep } from '../../report/page.ts';
import type { ExploredStep, ExploredViolation } from '../../sim/explore/search.ts';
import { statesFigures } from '../../experiment/view/state-table.ts';

export function counterexampleFigures({
  text,
  steps,
  mayNotBeShortest,
}: ExploredViolation): readonly Figure[] {
  const ids = steps.flatMap(({ node, sent = [] }) => [
    ...(node === undefined ? [] : [node]),
    ...sent.map(({ to }) => to),
  ]);
  const nodes = [...new Set(ids)].toSorted((a, b) => compareNodeIds(nodeId(a), nodeId(b)));
  const senders = sendersOf(steps);
  const rows = steps.map(
    ({ node, event, changes, effects, received, lost, isFault }, place): SequenceStep => {
      const step = senders[place];
      return {
        role: isFault === true ? 'fault' : 'step',
        when: `${place + 1}`,
        nodes: node === undefined ? [] : [nodes.indexOf(node)],
        event,
        changes: shortenedLines(changes),
        effects: shortenedLines(effects),
        ...(lost && { nodes: [nodes.indexOf(lost.from)], lostTo: [nodes.indexOf(lost.to)] }),
        ...(received &&
          step !== undefined && {
            received: {
              node: nodes.indexOf(received.from),
              step,
              label: messageLabel(received.body),
            },
          }),
      };
    },
  );
  const states = nodes.flatMap((id): (readonly [string, Json])[] => {
    const own = steps.filter(({ node }) => node === id);
    const state = own.findLast((step) => step.state !== undefined)?.state;
    return state === undefined
      ? []
      : [[own.at(-1)?.isFault === true ? `${id} (crashed)` : id, state]];
  });
  return [
    {
      kind: 'sequence',
      title: 'What led to the failure',
      caption: `${mayNotBeShortest ? 'A' : 'The shortest'} failing run, from top to bottom. Nodes and messages can be arbitrarily slow.`,
      nodes,
      steps: [
        ...rows,
        { role: 'violation', when: '', nodes: [], event: text, changes: [], effects: [] },
      ],
    },
    ...statesFigures('Node states after these steps', states, JSON.stringify),
  ];
}

/** For each step that received a message, finds the step that sent it. Identical messages are matched oldest first. */
function sendersOf(steps: readonly ExploredStep[]): readonly (number | undefined)[] {
  const sends = steps.flatMap(({ node, sent = [] }, step) =>
    sent.map((send) => ({ ...send, node, step, hasArrived: false })),
  );
  return steps.map(({ node, received }, place) => {
    const equal = sends.filter(
      (send) =>
        send.step < place &&
        send.to === node &&
        send.node === received?.from &&
        isSameJson(send.body, received?.body ?? null),
    );
    const send = equal.find(({ hasArrived }) => !hasArrived) ?? equal.at(-1);
    if (send !== undefined) send.hasArrived = true;
    return send?.step;
  });
}
