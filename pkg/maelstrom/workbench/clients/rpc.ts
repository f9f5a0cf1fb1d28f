/**
 * Defines the requests of clients to nodes, and validates the replies. A field that is not listed is an error, as in
 * Maelstrom (`client.clj`).
 */
import { type AnyBody, HEADER_FIELDS } from '../../message.ts';
import { isInteger } from '../../json.ts';
import { fieldText, type FieldType } from './fields.ts';

export interface RpcDefinition {
  readonly type: string;
  readonly doc: string;
  readonly request: Readonly<Record<string, FieldType>>;
  readonly reply: Readonly<Record<string, FieldType>>;
  /** The reply may have any other fields. */
  readonly open?: true;
}

/** Returns what is wrong with a reply that is not an error, as a sentence; undefined if the reply is valid. */
export function validateReply(rpc: RpcDefinition, body: AnyBody): string | undefined {
  const expected = `${rpc.type}_ok`;
  if (body.type !== expected) {
    return `the reply to ${rpc.type} has the type ${fieldText(body.type)}; expected "${expected}"`;
  }
  for (const [name, field] of Object.entries(rpc.reply)) {
    const value = body[name];
    if (value === undefined) return `${expected} lacks ${name}: expected ${replySchemaText(rpc)}`;
    const problem = field.validate(value);
    if (problem !== undefined) return `${name} of ${expected} ${problem}`;
  }
  if (rpc.open === true) return undefined;
  const { msg_id: id } = body;
  if (id !== undefined && !isInteger(id)) {
    return `msg_id of ${expected} is no integer: ${fieldText(id)}; leave it out, or give a number`;
  }
  const extra = Object.keys(body).find((name) => !HEADER_FIELDS.has(name) && !(name in rpc.reply));
  if (extra === undefined) return undefined;
  return `${expected} has a field ${extra} that does not belong there: expected ${replySchemaText(rpc)}`;
}

/** The fields of the reply as shown in the documentation. */
export function replySchemaText({ type, reply }: Pick<RpcDefinition, 'type' | 'reply'>): string {
  const fields = Object.entries(reply).map(([name, field]) => `"${name}": ${field.text}`);
  return `{${[`"type": "${type}_ok"`, ...fields].join(', ')}}`;
}
