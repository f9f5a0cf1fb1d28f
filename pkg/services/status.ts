/** The `status` service for a single node. See `group-status.ts` for the group version. */
import { LabError } from '../core/errors.ts';
import { mapValues } from '../core/maps.ts';
import { asString } from '../wire/schema.ts';
import type { BuiltInParts } from './built-in-parts.ts';
import type { Methods } from './calls/method.ts';
import { nidOf, sidOf } from './node-info.ts';

/** `local.status`: reports this node's identity and resource usage, spawns other nodes, and stops this node. */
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
      throw new LabError(
        'ERR_UNKNOWN_KEY',
        `Unknown status key "${name}". Available keys: ${known}.`,
      );
    },
    spawn: ([config], reply) => spawner.spawn(config, reply),
    // Send the response before starting to shut down.
    stop: (_, reply) => {
      reply(null, self);
      ports.stop();
    },
  };
}
