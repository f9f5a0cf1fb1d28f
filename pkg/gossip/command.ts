/** Parsers of the commands. Commands come from the surrounding program, so a malformed command is a bug and throws. */
import type { NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import { list, object, that, type TypeOf } from '../wire/schema.ts';
import { asNodeId } from '../wire/shape.ts';
import { isPayload } from './payload.ts';

/** The most participants. */
const PEERS_MAX = 10_000_000;

const publishArgs = object({ payload: that(isPayload, 'data of JSON') });
const renameArgs = object({ from: asNodeId, to: asNodeId });
const peersArgs = object({ ids: list(asNodeId, PEERS_MAX) });

/**
 * The payload of a command `publish`.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function parsePublishCommand(args: Json): Json {
  return publishArgs(args, 'publish').payload;
}

/** The old and the new id of one peer. */
export type PeerRename = TypeOf<typeof renameArgs>;

/**
 * The arguments of a command `rename`.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function parseRenameCommand(args: Json): PeerRename {
  return renameArgs(args, 'rename');
}

/**
 * The nodes of a command `peers`.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function parsePeersCommand(args: Json): readonly NodeId[] {
  return peersArgs(args, 'peers').ids;
}
