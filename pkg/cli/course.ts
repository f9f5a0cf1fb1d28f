/**
 * The entry point that the course handout describes: requiring it boots a node configured by `global.nodeConfig`.
 * `cmd/distribution.cjs` loads it.
 */
import { readSecret } from '../lab/launch/secret.ts';
import { createDistribution, type Distribution } from '../runtime/distribution.ts';
import { asRecord } from '../wire/schema.ts';

/** The address of a program that sets no `global.nodeConfig`. */
const DEFAULT_ADDRESS = { ip: '127.0.0.1', port: 8080 };

/** Boots the global node. Nodes started in the same folder share a secret, so they can call each other. */
export function bootGlobal(): Distribution {
  const config = asRecord(Reflect.get(globalThis, 'nodeConfig') ?? {}, 'global.nodeConfig');
  const secret = 'secret' in config ? {} : { secret: readSecret(undefined, './') };
  const distribution = createDistribution({ ...DEFAULT_ADDRESS, ...secret, ...config });
  Reflect.set(globalThis, 'distribution', distribution);
  void distribution.node.start();
  return distribution;
}
