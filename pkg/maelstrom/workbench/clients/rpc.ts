/**
 * Defines the requests that clients send to nodes and validates the responses. As in Maelstrom (`client.clj`), an
 * unexpected field is an error.
 */
import { type AnyBody, HEADER_FIELDS } from '../../message.ts';
import { isInteger } from '../../json.ts';
import { fieldText, type FieldType } from './fields.ts';

export interface RpcDefinition {
  readonly type: string;
  readonly doc: string;
  readonly request: Readonly<Record<string, FieldType>>;
  readonly reply: Readonly<Record<string, FieldType>>;
  /** If set, the response can contain additional fields. */
  readonly open?: true;
}

/** Validates a non-error response. Returns a description of the problem, or undefined if the response is valid. */
export function validateReply(rpc: RpcDefinition, body: AnyBody): string | undefined {
  const expected = `${rpc.type}_ok`;
  if (body.type !== expected) {
    return `the response to ${rpc.type} must have type "${expected}", not ${fieldText(body.type)}`;
  }
  for (const [name, field] of Object.entries(rpc.reply)) {
    const value = body[name];
    if (value === undefined)
      return `${expected} is missing "${name}". Expected ${replySchemaText(rpc)}`;
    const problem = field.validate(value);
    if (problem !== undefined) return `${expected}.${name} ${problem}`;
  }
  if (rpc.open === true) return undefined;
  const { msg_id: id } = body;
  if (id !== undefined && !isInteger(id)) {
    return `${expected}.msg_id must be an integer or omitted, but got ${fieldText(id)}`;
  }
  const extra = Object.keys(body).find((name) => !HEADER_FIELDS.has(name) && !(name in rpc.reply));
  if (extra === undefined) return undefined;
  return `${expected} has an unexpected field "${extra}". Expected ${replySchemaText(rpc)}`;
}

/** Formats the response schema as it appears in the documentation. */
export function replySchemaText({ type, reply }: Pick<RpcDefinition, 'type' | 'reply'>): string {
  const fields = Object.entries(reply).map(([name, field]) => `"${name}": ${field.text}`);
  return `{${[`"type": "${type}_ok"`, ...fields].join(', ')}}`;
}
