/** Compile-time tests of the package's public types. This file fails to compile if a type changes or becomes `any`. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  createDistribution,
  type Distribution,
  type DistributionConfig,
  type Group,
  type NodeInfo,
} from '../../pkg/index.ts';
import type { Change, GroupAnswer, GroupErrors, ServiceError } from '../../pkg/services/api.ts';
import type { Node } from '../../pkg/user-code/index.ts';

/** Whether two types are identical. `any` is identical only to itself. */
type Same<A, B> =
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

function same<A, B>(_same: Same<A, B>): void {}

/** This function is only type-checked. It's never called. */
function typed(config: DistributionConfig): void {
  const distribution = createDistribution<'mygroup'>(config);
  const { local, mygroup, all, util } = distribution;

  const nids = mygroup.status.get('nid');
  same<typeof nids, Promise<GroupAnswer<string>>>(true);
  const ports = all.status.get('port');
  same<typeof ports, Promise<GroupAnswer<number>>>(true);
  const sum = mygroup.status.get('counts').then(({ values }) => values);
  same<typeof sum, Promise<number>>(true);
  const nid = local.status.get('nid');
  same<typeof nid, Promise<string>>(true);
  const other = local.status.get('round');
  same<typeof other, Promise<unknown>>(true);
  const group = local.groups.get('all');
  same<typeof group, Promise<Group>>(true);
  const change = mygroup.groups.add('all', { ip: '127.0.0.1', port: 1 });
  same<typeof change, Promise<GroupAnswer<Change>>>(true);
  const child = mygroup.status.spawn({ ip: '127.0.0.1', port: 0 });
  same<typeof child, Promise<NodeInfo>>(true);
  const sid = util.id.getSID({ ip: '127.0.0.1', port: 1 });
  same<typeof sid, string>(true);

  mygroup.status.get('nid', (errors, values) => {
    same<typeof errors, GroupErrors>(true);
    same<typeof values, Readonly<Record<string, string>>>(true);
  });
  mygroup.status.get('heapUsed', (_, total, bySid) => {
    same<typeof total, number>(true);
    same<typeof bySid, Readonly<Record<string, number>>>(true);
  });
  local.status.get('port', (error, port) => {
    same<typeof error, ServiceError | null>(true);
    same<typeof port, number>(true);
  });

  const options = { f: 1, epsilon: 0.01 };
  const agreed = mygroup.agreement.agree('x', 1, options);
  same<Awaited<typeof agreed>, number>(true);
  same<typeof agreed.delivered, Promise<GroupAnswer<number>>>(true);
  const point = mygroup.agreement.agree('x', [1, 2], options);
  same<Awaited<typeof point>, number[]>(true);
  const asked = mygroup.agreement.ask([], { service: 'sensor', method: 'read' }, options);
  same<Awaited<typeof asked>, number>(true);
  const place = mygroup.agreement.ask<number[]>([], { service: 'gps', method: 'read' }, options);
  same<Awaited<typeof place>, number[]>(true);

  // @ts-expect-error The group wasn't declared.
  void distribution.yourgroup;
  // @ts-expect-error Groups have no method of that name.
  mygroup.status.stopp();
  // @ts-expect-error The node's port is missing.
  void local.groups.add('all', { ip: '127.0.0.1' });
  // @ts-expect-error The target node is missing.
  void local.comm.send([], { service: 'status', method: 'get' });

  const any = createDistribution(config);
  const own = any.local.status.get('nid');
  same<typeof own, Promise<string>>(true);
  same<typeof any.node, Distribution['node']>(true);
  // @ts-expect-error The value may be undefined.
  void any['mygroup'].status;
}

export function protocolTypes(node: Node<null, null>, stored: { readonly value: unknown }): void {
  node.save(stored);
  node.decide(stored.value);
  // @ts-expect-error A function isn't data.
  node.save({ value: () => 1 });
}

function methods(services: object): Record<string, string[]> {
  return Object.fromEntries(
    Object.entries(services).map(([name, service]) => [name, Object.keys(Object(service))]),
  );
}

describe("the package's public types", () => {
  it('are checked with a type comparison that distinguishes "string" from "any" and "unknown"', () => {
    same<string, any>(false); // oxlint-disable-line typescript/no-explicit-any
    same<string, unknown>(false);
    same<string, string>(true);
    expect(typed).to.have.length(1);
  });

  it('declare the same services that exist at runtime, and each service has the expected methods', () => {
    const d = createDistribution({ ip: '127.0.0.1', port: 1 });
    const local: Record<keyof Distribution['local'], string[]> = {
      status: ['get', 'spawn', 'stop'],
      groups: ['get', 'put', 'add', 'rem', 'del'],
      routes: ['get', 'put', 'rem'],
      comm: ['send'],
      gossip: ['recv', 'failed', 'del'],
      rpc: ['call'],
    };
    expect(methods(d.local)).to.deep.equal(local);
    const all: Record<keyof Distribution['all'], string[]> = {
      agreement: ['agree', 'ask'],
      comm: ['send'],
      groups: ['get', 'put', 'add', 'rem', 'del'],
      routes: ['put', 'rem'],
      status: ['get', 'spawn', 'stop'],
      gossip: ['send', 'fanOut', 'at', 'del'],
    };
    expect(methods(d.all)).to.deep.equal(all);
    expect(['agreement', ...Object.keys(d.templates)]).to.deep.equal(Object.keys(all));
  });
});
