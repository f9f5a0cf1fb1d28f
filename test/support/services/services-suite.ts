/**
 * The services test suite. It runs unchanged over TCP and in the simulator to show that both engines behave the same
 * way.
 */
import { afterEach, beforeEach, describe } from 'mocha';
import { codeSuite } from './code-suite.ts';
import type { Cluster, ClusterOptions, CurrentClusterGetter } from './cluster.ts';
import { commSuite } from './comm-suite.ts';
import { gossipSuite } from './gossip-suite.ts';
import { groupSuite } from './group-suite.ts';
import { invalidArgumentsSuite } from './hostile-suite.ts';
import { copyOnSendSuite } from './moment-suite.ts';
import { nodeSuite } from './node-suite.ts';
import { rpcSuite } from './rpc-suite.ts';
import { rumorSuite } from './rumor-suite.ts';
import { shippedCodeSuite } from './shipped-suite.ts';
import { spawnSuite } from './spawn-suite.ts';

export function servicesSuite(open: (options?: ClusterOptions) => Cluster): void {
  describe('with code shipping enabled', () => {
    const current = perTest(() => open());
    nodeSuite(current);
    commSuite(current);
    groupSuite(current);
    gossipSuite(current);
    rumorSuite(current);
    rpcSuite(current);
    spawnSuite(current);
    invalidArgumentsSuite(current);
    copyOnSendSuite(current);
    shippedCodeSuite(current);
  });
  describe('with code shipping disabled', () => {
    codeSuite(perTest(() => open({ shippedCode: false })));
  });
}

function perTest(open: () => Cluster): CurrentClusterGetter {
  let cluster: Cluster | undefined;
  beforeEach(() => {
    cluster = open();
  });
  afterEach(() => cluster?.end());
  return () => {
    if (cluster === undefined) throw new Error('no test runs');
    return cluster;
  };
}
