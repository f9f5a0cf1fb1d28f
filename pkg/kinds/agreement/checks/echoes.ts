/** What a node of binary agreement has counted, against what the others have sent. */
import { quorumOf } from '../../../algorithms/agreement/rules.ts';
import { quote } from '../../../core/wording.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import type { Audit } from './heard.ts';
import type { NodeHistory, RoundFact } from './history.ts';

/**
 * Checks the echoes with which `node` left the round before `fact` in binary agreement against what the others
 * reported. A round ends with one value that has ECHO2 from n - f nodes, or two that each have ECHO from n - f;
 * a node is listed once per value. An honest node has sent ECHO for the value it held and for those in its
 * `echo` facts, and ECHO2 for the value in its one `echo2` fact of the round.
 * Source: `algorithms/agreement/rounds/binary.ts`.
 */
export function judgeEchoes(audit: Audit, node: NodeHistory, fact: RoundFact): void {
  const { history, setting, same, violations } = audit;
  const round = fact.round - 1;
  const where = `In round ${round}, ${node.id}`;
  const seconds = node.echoes.filter((echo) => echo.kind === 'echo2' && echo.round === round);
  if (seconds.length > 1) violations.push(`${where} sent two ECHO2`);
  const values: { readonly value: Json; readonly ids: NodeId[] }[] = [];
  for (const [from, value] of fact.heard) {
    const known = values.find((other) => same(other.value, value));
    if (known === undefined) values.push({ value, ids: [from] });
    else known.ids.push(from);
  }
  if (values.length !== 1 && values.length !== 2) {
    violations.push(`${where} counted votes for ${values.length} values instead of one or two`);
  }
  const kind = values.length === 1 ? 'echo2' : 'echo';
  for (const { value, ids } of values) {
    const distinct = new Set(ids);
    const least = quorumOf(setting);
    if (distinct.size < ids.length) {
      violations.push(`${where} counted a vote for ${quote(value)} twice`);
    }
    if (distinct.size < least) {
      violations.push(
        `${where} went on with ${distinct.size} votes for ${quote(value)}. It needs ${least}`,
      );
    }
    for (const id of distinct) {
      const sender = history.nodes.get(id);
      if (sender === undefined)
        violations.push(`${where} counted a vote of ${id}, which is not part of the experiment`);
      else judgeSender(audit, where, sender, { kind, round, value });
    }
  }
}

/** Checks that an honest sender really sent the echo that was counted. */
function judgeSender(
  { history, same, violations, doubts }: Audit,
  where: string,
  sender: NodeHistory,
  counted: NodeHistory['echoes'][number],
): void {
  if (sender.byzantine) return;
  const { kind, round, value } = counted;
  if (kind === 'echo' && same(sender.heldIn(round), value)) return;
  const echoed = sender.echoes.some(
    (echo) => echo.kind === kind && echo.round === round && same(echo.value, value),
  );
  if (echoed) return;
  const text = `${where} counted an ${kind.toUpperCase()} ${quote(value)} that ${sender.id} never sent`;
  if (sender.diedAbruptly || history.incompleteReason !== undefined) {
    doubts.push(`${text}. Some records of ${sender.id} are missing, so this may be in order`);
  } else {
    violations.push(text);
  }
}
