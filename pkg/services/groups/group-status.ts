/** The `status` service for a group. */
import { propertiesOf } from '../../core/json.ts';
import type { GroupContext } from '../built-in-parts.ts';
import { callEach } from '../calls/call-each.ts';
import type { Methods, Reply } from '../calls/method.ts';
import { sidOf } from '../node-info.ts';
import { GroupAdmission } from './group-admission.ts';
import { callAll } from './group-services.ts';

const SUMMED_KEYS: readonly unknown[] = ['counts', 'heapTotal', 'heapUsed'];

/** `<gid>.status`: reports the status of the whole group, spawns nodes into it, and stops all its nodes. */
export function groupStatus(context: GroupContext): Methods {
  const admission = new GroupAdmission(context);
  return {
    get: ([key], reply) => {
      const target = { service: 'status', method: 'get' };
      callAll(context, { target, args: [key] }, (errors, values) => {
        if (SUMMED_KEYS.includes(key)) reply(errors, sum(values), values);
        else reply(errors, values);
      });
    },
    spawn: ([config], reply) => admission.spawn(config, reply),
    stop: (_, reply) => stopGroup(context, reply),
  };
}

function sum(values: unknown): number {
  return Object.values(propertiesOf(values)).reduce<number>(
    (total, value) => total + Number(value),
    0,
  );
}

/** Stops the group's other nodes, waits for their responses, and then stops this node. */
function stopGroup({ gid, groups, process, ports }: GroupContext, reply: Reply): void {
  const { self } = ports;
  groups.demandMembers(gid);
  const target = { service: 'status', method: 'stop' };
  callEach(process, { group: groups.othersIn(gid), target, args: [] }, (errors, values) => {
    reply(errors, { ...propertiesOf(values), [sidOf(self, ports.digest)]: self });
    ports.stop();
  });
}
