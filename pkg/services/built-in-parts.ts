/** The parts of a node that its built-in services use. */
import type { ArgumentBundler } from './calls/argument-bundler.ts';
import type { Groups } from './groups/groups.ts';
import type { PeriodicTasks } from './periodic.ts';
import type { ServicePorts } from './ports.ts';
import type { Routes } from './calls/routes.ts';
import type { Rpc } from './calls/rpc.ts';
import type { GroupGossipConfig } from './rumors/fan-out.ts';
import type { GroupRumors } from './rumors/rumors.ts';
import type { ServiceProcess } from './service-process.ts';
import type { Spawner } from './spawner.ts';
import type { UpdateLog } from './groups/update-log.ts';

/** The configuration of a group's services. */
export interface GroupConfig extends GroupGossipConfig {
  readonly gid: string;
}

/** Creates an instance of a service for one group. */
export type Template = (config: GroupConfig) => object;

/** The templates that another node sent along with a group, keyed by service name. */
export type Templates = Readonly<Record<string, Template>>;

/** The state shared by a node's services. */
export interface BuiltInParts {
  readonly ports: ServicePorts;
  readonly process: ServiceProcess;
  readonly bundler: ArgumentBundler;
  readonly groups: Groups;
  readonly updateLog: UpdateLog;
  readonly routes: Routes;
  readonly rpc: Rpc;
  readonly spawner: Spawner;
  readonly rumors: GroupRumors;
  readonly periodic: PeriodicTasks;
  /** Additional values for `status.get`, such as an experiment's current round. */
  readonly exposed: ReadonlyMap<string, () => unknown>;
  /** Creates the services for a new group. */
  readonly createGroupServices: (config: GroupConfig, templates: Templates) => void;
  readonly removeGroupServices: (gid: string) => void;
}

/** The state shared by a group's services. */
export interface GroupContext extends BuiltInParts {
  readonly gid: string;
}
