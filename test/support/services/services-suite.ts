/**
 * The suite of the services, of one text for both engines: what holds over TCP holds in the simulator,
 * and what the simulator shows is what happens over TCP.
 */
import { afterEach, beforeEach, describe } from 'mocha';
import { codeSuite } from './code-suite.ts';
import type { Cluster, ClusterOptions } from './cluster.ts';
import { commSuite } from './comm-suite.ts';
import { gossipSuite } from './gossip-suite.ts';
import { groupSuite } from './group-suite.ts';
import { hostileSuite } from './hostile-suite.ts';
import { momentSuite } from './moment-suite.ts';
import { nodeSuite } from './node-suite.ts';
import { rpcSuite } from './rpc-suite.ts';
import { rumorSuite } from './rumor-suite.ts';
import { shippedSuite } from './shipped-suite.ts';
import { spawnSuite } from './spawn-suite.ts';

/** Gives the cluster of the test that runs. */
export type Current = () => Cluster;

export function servicesSuite(open: (options?: ClusterOptions) => Cluster): void {
  describe('with code that may travel', () => {
    const current = perTest(() => open());
    nodeSuite(current);
    commSuite(current);
    groupSuite(current);
    gossipSuite(current);
    rumorSuite(current);
    rpcSuite(current);
    spawnSuite(current);
    hostileSuite(current);
    momentSuite(current);
    shippedSuite(current);
  });
  describe('with code that may not travel', () => {
    codeSuite(perTest(() => open({ shippedCode: false })));
  });
}

function perTest(open: () => Cluster): Current {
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
