/** Says what the nodes that never decided have in common, and how they differ, however many they are. */
import { isArray, isRecord, type Json, isSameJson } from '../../../core/json.ts';
import type { NodeId } from '../../../core/ids.ts';
import { count, ellipsize, names } from '../../../core/wording.ts';
import { namesOrCount } from '../../../experiment/view/fault-text.ts';
import { STATE_CELL_CHARS, statesFigures } from '../../../experiment/view/state-table.ts';
import type { TableFigure } from '../../../report/page.ts';
import type { ProtocolHistory } from '../checks/history.ts';
import { roundedJson } from './step-words.ts';
import { recordedStateOf } from '../checks/node-record.ts';
import { shownState } from '../../../user-code/states/shown-state.ts';
import { isTimed } from '../../../user-code/plan.ts';

/** Fewer nodes are easier to compare side by side. */
const NODES_MIN = 5;

/** How many different answers a row lists, and how many parts of a collection get a row. */
const [GROUPS_MAX, PARTS_MAX] = [3, 2];

type Values = readonly (readonly [id: NodeId, value: Json | undefined])[];

/** @param withStates Whether to add the table of all states, which a failure's explanation already has. */
export function stuckFigures(history: ProtocolHistory, withStates = false): readonly TableFigure[] {
  const { plan, timeline, survivors, ledger } = history;
  if (plan.until !== 'decided' || isTimed(plan) || timeline.end === undefined) return [];
  const stuck = survivors.flatMap(({ id }) => {
    const state = ledger.decisionOf(id) === undefined ? finalStateOf(history, id) : undefined;
    return state === undefined ? [] : [[id, state] as const];
  });
  const states = withStates
    ? statesFigures("The final states of the nodes that didn't decide", stuck, roundedJson)
    : [];
  if (stuck.length < NODES_MIN) return states;
  const rows = partsOf(stuck).flatMap(([name, values]) => rowsOf(name, values, plan.ids));
  const title = `The states of the ${stuck.length} nodes that didn't decide`;
  const caption =
    'Each row sums up one field of node.state. A long collection is described by its size and its last parts.';
  const summary = {
    kind: 'table',
    title,
    caption,
    isSample: true,
    columns: ['state', 'in those nodes'],
    rows,
  } as const;
  return [...(rows.length === 0 ? [] : [summary]), ...states];
}

function rowsOf(
  path: string,
  values: Values,
  ids: readonly NodeId[],
): readonly (readonly string[])[] {
  // Rounding could make different values look the same.
  const isShared = values.every(([, value]) => isSameJson(value ?? null, values[0]?.[1] ?? null));
  const write = isShared ? roundedJson : JSON.stringify;
  const texts = values.map(([id, value]) => [id, describe(value, id, ids, write)] as const);
  const groups = [...Map.groupBy(texts, ([, text]) => text)].toSorted(
    ([, a], [, b]) => b.length - a.length,
  );
  const summary =
    groups.length > GROUPS_MAX
      ? [sharedText(values, ids) ?? `${groups.length} different values`]
      : groups.map(([text, group]) =>
          groups.length === 1
            ? `all: ${text}`
            : `${namesOrCount(group.map(([id]) => id))}: ${text}`,
        );
  // A node's inbox usually has a part for each round, and the last ones show what it's waiting for.
  const parts = partsOf(values).filter(
    ([name, inner]) =>
      !ids.some((id) => id === name) &&
      inner.every(([, it]) => it === undefined || isCollection(it)),
  );
  return [
    [path, summary.join('; ')],
    ...parts
      .slice(-PARTS_MAX)
      .map(([name, inner]) => rowsOf(`${path}.${name}`, inner, ids)[0] ?? []),
  ];
}

function describe(
  value: Json | undefined,
  self: NodeId,
  ids: readonly NodeId[],
  write: (value: Json) => string,
): string {
  if (value === undefined) return 'missing';
  const text = write(value);
  if (
    !isCollection(value) ||
    (text.length <= STATE_CELL_CHARS && absentFrom(value, self, ids).length === 0)
  )
    return ellipsize(text, STATE_CELL_CHARS);
  const absent = absentFrom(value, self, ids);
  return `${sizeText(value)}${absent.length === 0 ? '' : `, without ${names(absent)}`}`;
}

/** Describes collections that differ in detail, by their size and by the nodes that none of them has. */
function sharedText(values: Values, ids: readonly NodeId[]): string | undefined {
  if (!values.every(([, value]) => isCollection(value))) return undefined;
  const sizes = values.map(([, value]) => Object.keys(value ?? {}).length);
  const [least, most] = [Math.min(...sizes), Math.max(...sizes)];
  const absences = values.map(([id, value]) => absentFrom(value ?? null, id, ids));
  const absent = (absences[0] ?? []).filter((id) =>
    absences.every((others) => others.includes(id)),
  );
  return `${least < most ? `${least} to ` : 'all: '}${count(most, 'entry', 'entries')}${absent.length === 0 ? '' : `, never with ${names(absent)}`}`;
}

function sizeText(value: Json): string {
  return count(Object.keys(value ?? {}).length, 'entry', 'entries');
}

/** If a collection is keyed by node, or lists nodes, returns the other nodes that it lacks. */
function absentFrom(value: Json, self: NodeId, ids: readonly NodeId[]): readonly NodeId[] {
  const keys = new Set<unknown>(
    isArray(value) ? value.map((it) => (isArray(it) ? it[0] : it)) : Object.keys(value ?? {}),
  );
  return ids.some((id) => keys.has(id)) ? ids.filter((id) => id !== self && !keys.has(id)) : [];
}

function isCollection(value: Json | undefined): boolean {
  return isArray(value) || isRecord(value);
}

function partsOf(values: Values): readonly (readonly [name: string, values: Values])[] {
  const fields = values.map(
    ([id, value]) =>
      [id, new Map<string, Json>(isCollection(value) ? Object.entries(value ?? {}) : [])] as const,
  );
  const keys = new Set(fields.flatMap(([, own]) => [...own.keys()]));
  return [...keys].map((key) => [key, fields.map(([id, own]) => [id, own.get(key)] as const)]);
}

/** Over TCP, a node may record no step at all, but it reports its state when the run ends. */
export function finalStateOf(history: ProtocolHistory, id: NodeId): Json | undefined {
  const node = history.nodes.get(id);
  const recorded = node && recordedStateOf(history.finalSnapshotOf(node));
  return (recorded && shownState(recorded)) ?? undefined;
}
