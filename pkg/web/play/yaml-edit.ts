/**
 * Changes individual values in a YAML document while preserving the user's formatting. We use the `yaml` package to
 * find positions. We avoid using it to write YAML, because it reformats the whole document.
 */
import {
  isCollection,
  isMap,
  isScalar,
  parseDocument,
  stringify,
  type Document,
  type Node,
  type YAMLMap,
} from 'yaml';

export type YamlPath = readonly string[];

/**
 * Edits the text in place if possible, and otherwise reformats the document.
 * @param value The new value, or undefined to remove the entry.
 * @returns the new text.
 */
export function setYamlValue(text: string, path: YamlPath, value: unknown): string {
  const document = parseDocument(text);
  const spliced = splice(text, document, path, value);
  if (value === undefined && !document.hasIn(path)) return text;
  if (value === undefined) document.deleteIn(path);
  else document.setIn(path, value);
  if (spliced !== undefined && isEquivalent(spliced, document)) return spliced;
  return document.toString({ lineWidth: 0 });
}

function isEquivalent(text: string, wanted: Document): boolean {
  const document = parseDocument(text);
  return (
    document.errors.length === 0 &&
    JSON.stringify(document.toJS()) === JSON.stringify(parseDocument(String(wanted)).toJS())
  );
}

/** Applies a change by replacing a single substring. Returns undefined if that isn't possible. */
function splice(
  text: string,
  document: Document,
  path: YamlPath,
  value: unknown,
): string | undefined {
  const put = (from: number, until: number, piece: string): string =>
    text.slice(0, from) + piece + text.slice(until);
  const node = document.getIn(path, true);
  if (value === undefined) return removeEntry(text, document, path);
  if (isScalar(node) || (isCollection(node) && node.flow === true)) {
    const [from = 0, until = 0] = node.range ?? [];
    return from === until ? undefined : put(from, until, flowText(value));
  }
  if (isCollection(node)) return replaceBlockValue(text, node, flowText(value));
  if (node !== undefined) return undefined;
  for (let depth = path.length - 1; depth >= 0; depth--) {
    const parent = depth === 0 ? document.contents : document.getIn(path.slice(0, depth), true);
    if (!isMap(parent)) continue;
    const entry = entryText(path.slice(depth), value);
    const end = endOf(parent);
    if (end === undefined) return undefined;
    if (parent.flow === true) return put(end, end, `, ${entry}`);
    const line = text[end - 1] === '\n' ? end : text.indexOf('\n', end) + 1;
    const indent = ' '.repeat(columnOf(text, parent));
    return line === 0 ? `${text}\n${indent}${entry}\n` : put(line, line, `${indent}${entry}\n`);
  }
  return undefined;
}

/** Replaces a block-style value with a flow-style value on the same line as its key. */
function replaceBlockValue(text: string, node: Node, piece: string): string | undefined {
  const [from, until] = node.range ?? [];
  if (from === undefined || until === undefined) return undefined;
  const colon = text.slice(0, from).trimEnd().length;
  const lineEnd = text[until - 1] === '\n' ? '\n' : '';
  // Give up if there's a comment between the key and the value. `setYamlValue` then reformats the document instead.
  return text[colon - 1] === ':'
    ? `${text.slice(0, colon)} ${piece}${lineEnd}${text.slice(until)}`
    : undefined;
}

/** Formats an entry with the rest of its path nested inside, as in `liars: { nodes: 2 }`. */
function entryText([key = '', ...below]: YamlPath, value: unknown): string {
  const inner = below.reduceRight((held: unknown, name) => ({ [name]: held }), value);
  return `${key}: ${flowText(inner)}`;
}

function flowText(value: unknown): string {
  const options = { collectionStyle: 'flow', lineWidth: 0 } as const;
  return stringify(value, { ...options, flowCollectionPadding: !Array.isArray(value) }).trimEnd();
}

/** Returns the offset where a mapping's last entry ends. */
function endOf({ items }: YAMLMap): number | undefined {
  const last = items.at(-1);
  for (const node of [last?.value, last?.key]) {
    if ((isScalar(node) || isCollection(node)) && node.range) return node.range[1];
  }
  return undefined;
}

function columnOf(text: string, { items }: YAMLMap): number {
  const key = items[0]?.key;
  const start = isScalar(key) ? (key.range?.[0] ?? 0) : 0;
  return start - (text.lastIndexOf('\n', start - 1) + 1);
}

/** Removes an entry from a block-style mapping by deleting its lines. */
function removeEntry(text: string, document: Document, path: YamlPath): string | undefined {
  const parent = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  if (!isMap(parent) || parent.flow === true) return undefined;
  const pair = parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1));
  if (pair === undefined || !isScalar(pair.key)) return text;
  const [start = 0] = pair.key.range ?? [];
  const [, end = start] =
    isScalar(pair.value) || isCollection(pair.value) ? (pair.value.range ?? []) : [];
  const line = text[end - 1] === '\n' ? end : text.indexOf('\n', end) + 1;
  return (
    text.slice(0, text.lastIndexOf('\n', start - 1) + 1) + (line === 0 ? '' : text.slice(line))
  );
}
