/** The services `comm`, `gossip`, `routes` and `status` of a single node. */
import { asString, asRecord } from '../wire/schema.ts';
import type { PeriodicTasks } from './periodic.ts';
import type { Methods } from './method.ts';
import type { GroupRumors } from './rumors/rumors.ts';
import { LabError } from '../core/errors.ts';
import type { Routes } from './routes.ts';
import { nidOf, sidOf, asNodeInfo } from './node-info.ts';
import type { ServicePorts } from './ports.ts';
import type { ServiceProcess } from './service-process.ts';
import type { Spawner } from './spawner.ts';
import { SERVICE_NAME_MAX } from './message.ts';
import { asCallRequest } from './call-request.ts';

/** `local.comm`: calls a method of a service on one node. */
export function localComm(process: ServiceProcess): Methods {
  return {
    send: ([args, remote], reply) => {
      const node = asNodeInfo(asRecord(remote, 'remote')['node'], 'remote.node');
      const { target, args: list, timeoutMs } = asCallRequest(args, remote);
      process.call({ node, target, args: list, timeoutMs }, reply);
    },
  };
}

/** `local.gossip`: the receiving side of gossip, and periodic functions on this node. */
export function localGossip(rumors: GroupRumors, periodic: PeriodicTasks): Methods {
  return {
    recv: ([rumor], reply) => reply(null, { fresh: rumors.receiveLocally(rumor) }),
    // Called by nodes that received a rumor of this node and failed to run it.
    failed: ([id, from, error], reply) => {
      rumors.reportFailure(id, from, error);
      reply(null, true);
    },
    del: ([id], reply) => reply(null, periodic.cancel(asString(id, 'id'))),
  };
}

/** `local.routes`: the names under which the services of this node can be called. */
export function localRoutes(routes: Routes): Methods {
  return {
    // Returns the object itself, not a copy.
    get: ([name], reply) => reply(null, routes.get(asServiceName(name))),
    put: ([service, name], reply) => {
      const route = asServiceName(name);
      if (typeof service !== 'object' || service === null) {
        throw new LabError(
          'ERR_BAD_SHAPE',
          `the service "${route}" is to be an object with methods`,
        );
      }
      routes.put(route, service);
      reply(null, route);
    },
    rem: ([name], reply) => {
      const route = asServiceName(name);
      reply(null, { changed: routes.rem(route) !== undefined });
    },
  };
}

function asServiceName(value: unknown): string {
  const name = asString(value, 'name', SERVICE_NAME_MAX);
  if (name !== '') return name;
  throw new LabError('ERR_BAD_SHAPE', 'name: expected the name of a service, found an empty text');
}

interface LocalStatusOptions {
  readonly ports: ServicePorts;
  readonly spawner: Spawner;
  readonly process: ServiceProcess;
  /** Additional values that others may request, by key: for example the round of an experiment. */
  readonly exposed: ReadonlyMap<string, () => unknown>;
}

/** `local.status`: the identity and resource usage of this node. Also starts other nodes, and stops this one. */
export function localStatus({ ports, spawner, process, exposed }: LocalStatusOptions): Methods {
  const { self, digest } = ports;
  const [nid, sid] = [nidOf(self, digest), sidOf(self, digest)];
  const builtIn: Readonly<Record<string, () => unknown>> = {
    ...Object.fromEntries(Object.entries(self).map(([key, value]) => [key, () => value])),
    ...ports.usage,
    nid: () => nid,
    sid: () => sid,
    counts: () => process.callCount,
  };
  return {
    get: ([key], reply) => {
      const name = asString(key, 'key', 256);
      const read = exposed.get(name) ?? (Object.hasOwn(builtIn, name) ? builtIn[name] : undefined);
      if (read !== undefined) return reply(null, read());
      const known = [...Object.keys(builtIn), ...exposed.keys()].join(', ');
      throw new LabError('ERR_UNKNOWN_KEY', `status has no "${name}"; it has ${known}`);
    },
    spawn: ([config], reply) => spawner.spawn(config, reply),
    // The answer is sent before the node begins to stop.
    stop: (_, reply) => {
      reply(null, self);
      ports.stop();
    },
  };
}
