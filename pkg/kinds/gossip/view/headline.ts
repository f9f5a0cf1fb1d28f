/** Builds a one-line description of a gossip experiment. */
import { count, joinWords } from '../../../core/wording.ts';
import { nodeCount } from '../../../experiment/schema/nodes.ts';
import { type GossipConfig } from '../schema.ts';
import { type TopologyConfig, edgeOf } from '../../../experiment/schema/sections/topology.ts';

export function gossipHeadline(config: GossipConfig, seed: number): string {
  const { gossip, membership, averaging } = config;
  const parts = [
    ...(gossip === undefined ? [] : [`spread ${count(gossip.messages.count, 'rumor')}`]),
    ...(membership === undefined ? [] : ['detect failures']),
    ...(averaging === undefined ? [] : ['compute the mean of their inputs']),
  ];
  const how = [
    ...(gossip === undefined ? [] : [modeText(gossip.mode)]),
    ...(averaging === undefined ? [] : [modeText(averaging.protocol)]),
    ...graphText(gossip?.topology ?? averaging?.topology),
    `seed ${seed}`,
  ];
  return `${nodeCount(config)} nodes ${joinWords(parts)} (${how.join(', ')})`;
}

function graphText(topology: TopologyConfig | undefined): readonly string[] {
  if (topology === undefined) return [];
  if (typeof topology === 'string') return [topology];
  return ['kind' in topology ? topology.kind : count(distinctEdges(topology), 'edge')];
}

function modeText(mode: string | { readonly file: string }): string {
  return typeof mode === 'string' ? mode : (mode.file.split(/[\\/]/).at(-1) ?? mode.file);
}

function distinctEdges(texts: readonly string[]): number {
  const pairs = texts.map(edgeOf).filter(({ from, to }) => from !== to);
  return new Set(pairs.map(({ from, to }) => (from < to ? `${from} ${to}` : `${to} ${from}`))).size;
}
