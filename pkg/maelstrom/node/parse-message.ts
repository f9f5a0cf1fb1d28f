/** Parses one line of input as a protocol message. */
import { parseJson } from '../json.ts';
import { LabError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { asInteger, asNodeId, asRecord, badShape, asString } from '../../wire/schema.ts';
import type { Body } from '../message.ts';
import { isRecord } from '../../core/json.ts';

export interface IncomingLine {
  readonly src: NodeId;
  readonly dest: NodeId;
  readonly body: Body;
}

/** @throws {LabError} `ERR_BAD_SHAPE`, naming the invalid field and its value. */
export function parseMessage(line: string): IncomingLine {
  const fields = asRecord(parseLine(line), 'message');
  const body: unknown = fields['body'];
  if (!isBody(body)) throw badShape(body, 'body', 'an object');
  asString(body.type, 'body.type');
  for (const key of ['msg_id', 'in_reply_to'] as const) {
    if (body[key] !== undefined) asInteger(body[key], `body.${key}`);
  }
  if (body.type === 'init') parseInit(body);
  return { src: asNodeId(fields['src'], 'src'), dest: asNodeId(fields['dest'], 'dest'), body };
}

/** Parses the body of an `init` message. @throws {LabError} `ERR_BAD_SHAPE` if it's malformed. */
export function parseInit(body: Body): { readonly self: NodeId; readonly ids: readonly NodeId[] } {
  const ids: unknown = body['node_ids'];
  if (!Array.isArray(ids)) throw badShape(ids, 'init.node_ids', 'a list of IDs');
  return {
    self: asNodeId(body['node_id'], 'init.node_id'),
    ids: ids.map((id, index) => asNodeId(id, `init.node_ids[${index}]`)),
  };
}

function parseLine(line: string): unknown {
  try {
    return parseJson(line);
  } catch {
    throw new LabError('ERR_BAD_SHAPE', `Invalid JSON: ${line.slice(0, 120)}`);
  }
}

/** Accepts any object, because parsed JSON can only hold JSON values. The caller checks `type` and the IDs. */
function isBody(value: unknown): value is Body {
  return isRecord(value);
}
