/** The service `status` of a single node. That of a group is in `group-status.ts`. */
import { LabError } from '../core/errors.ts';
import { mapValues } from '../core/maps.ts';
import { asString } from '../wire/schema.ts';
import type { Methods } from './method.ts';
import { nidOf, sidOf } from './node-info.ts';
import type { BuiltInParts } from './built-in.ts';

/** `local.status`: the identity and resource usage of this node. Also starts other nodes, and stops this one. */
export function localStatus({ ports, spawner, process, exposed }: BuiltInParts): Methods {
  const { self, digest } = ports;
  const [nid, sid] = [nidOf(self, digest), sidOf(self, digest)];
  const builtIn: Readonly<Record<string, () => unknown>> = {
    ...mapValues(self, (value) => () => value),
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
