/**
 * Shows the details of one step: the event, the node's actions, and its state changes. Data is shown as a tree with
 * one line per field. The message is shown in full, and the state is shown as a diff.
 */
import { digitsFor } from '../../core/digits.ts';
import type { DebugStep } from '../../lab/play/steps.ts';
import { element } from '../dom.ts';
import { formatInline } from '../../lab/play/inline-format.ts';

/** Renders one step. `before` and `after` are the node's state before and after the step. */
export function stepDetail(
  { atMs, node, event, said, did }: DebugStep,
  { before, after }: { readonly before: unknown; readonly after: unknown },
): readonly HTMLElement[] {
  const message = said === undefined ? undefined : treeOf(withoutKind(parseStepData(said)));
  const changes = diffTree(before, after);
  return [
    element('h3', {}, `${node}: ${event}`),
    element('p', { class: 'soft' }, `At ${atMs.toFixed(2)} ms`),
    ...(message === undefined ? [] : [message]),
    element('h4', {}, 'Actions'),
    did.length === 0
      ? element('p', { class: 'soft' }, 'None')
      : element('ul', {}, ...did.map((line) => element('li', {}, line))),
    ...(changes === undefined ? [] : [element('h4', {}, 'State changes'), changes]),
  ];
}

/** Formats a number with enough digits to tell nearby values apart. */
export function stepNumberText(value: number): string {
  return `${Number(value.toPrecision(digitsFor(value, 1e-5, 7)))}`;
}

/** Parses JSON. Truncated JSON can't be parsed, so it's returned as `{ text }`. */
export function parseStepData(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return { text };
  }
}

/** Removes the message's `kind`, which is already shown in the title. */
function withoutKind(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('kind' in value)) return value;
  const { kind: _kind, ...fields } = value;
  return fields;
}

/** Data nested deeper than `DEPTH_MAX` is shown on one line, and lists longer than `LINES_MAX` are truncated. */
const DEPTH_MAX = 5;
const LINES_MAX = 30;

type Fields = ReadonlyMap<string, unknown>;

function treeOf(value: unknown, depth = 1): HTMLElement | undefined {
  return listOf([...fieldsOf(value)].map(([name, inner]) => lineOf(name, inner, depth)));
}

/** Returns a tree of the fields that changed, or undefined if nothing changed. */
function diffTree(before: unknown, after: unknown, depth = 1): HTMLElement | undefined {
  const [old, now] = [fieldsOf(before), fieldsOf(after)];
  const names = [...new Set([...old.keys(), ...now.keys()])];
  const lines = names.flatMap((name): readonly HTMLElement[] => {
    const [was, is] = [old.get(name), now.get(name)];
    if (JSON.stringify(was) === JSON.stringify(is)) return [];
    if (!now.has(name))
      return [element('li', {}, `${name}: `, element('del', {}, formatInline(was)))];
    if (!old.has(name)) return [changedLine(name, formatInline(is))];
    const inner = isBranch(was) && isBranch(is) && depth < DEPTH_MAX;
    const changes = inner ? diffTree(was, is, depth + 1) : undefined;
    if (changes !== undefined) return [element('li', {}, name, changes)];
    return [changedLine(name, formatInline(is), formatInline(was))];
  });
  return listOf(lines);
}

function changedLine(name: string, now: string, before?: string): HTMLElement {
  return element(
    'li',
    {},
    `${name}: `,
    ...(before === undefined ? [] : [`${before} → `]),
    element('mark', {}, now === '' ? '(empty)' : now),
  );
}

function lineOf(name: string, value: unknown, depth: number): HTMLElement {
  const inner = isBranch(value) && depth < DEPTH_MAX ? treeOf(value, depth + 1) : undefined;
  return inner === undefined
    ? element('li', {}, `${name}: ${formatInline(value)}`)
    : element('li', {}, name, inner);
}

function listOf(lines: readonly HTMLElement[]): HTMLElement | undefined {
  if (lines.length === 0) return undefined;
  const more = lines.length - LINES_MAX;
  return element(
    'ul',
    { class: 'tree' },
    ...lines.slice(0, LINES_MAX),
    ...(more > 0 ? [element('li', { class: 'soft' }, `and ${more} more`)] : []),
  );
}

/** Whether a value is shown as a subtree: an object, or an array that holds objects or arrays. */
function isBranch(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return !Array.isArray(value) || value.some((one) => typeof one === 'object' && one !== null);
}

function fieldsOf(value: unknown): Fields {
  return new Map(typeof value === 'object' && value !== null ? Object.entries(value) : []);
}
