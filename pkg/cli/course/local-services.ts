/** The extensions to `distribution.local` that CS1380 programs expect. */
import { LabError } from '../../core/errors.ts';
import { isRecord } from '../../core/json.ts';
import type { Distribution } from '../../runtime/distribution.ts';
import type { LocalServices } from '../../services/api.ts';
import { asRecord, asString } from '../../wire/schema.ts';
import { isCallable } from '../../wire/values/callable.ts';

/** Lets `local.routes.get` take `{service, gid}` as well as a name. */
export function extendRoutes(distribution: Distribution): void {
  const { routes } = distribution.local;
  const { get: getByName } = routes;
  const get = (wanted: unknown, ...rest: readonly unknown[]): unknown => {
    const { service, gid = 'local' } = isRecord(wanted) ? wanted : { service: wanted };
    if (gid === 'local') return Reflect.apply(getByName, routes, [service, ...rest]);
    const found = findGroupService(distribution, gid, service);
    const callback = rest.at(-1);
    if (!isCallable(callback)) return found;
    // oxlint-disable-next-line promise/no-callback-in-promise -- the course's API has callbacks
    void found.then((value) => callback(null, value), callback);
    return undefined;
  };
  Object.assign(routes, { get });
}

/** @throws {LabError} `ERR_BAD_SHAPE`, `ERR_NO_GROUP`, `ERR_NO_SERVICE`. */
async function findGroupService(
  distribution: Distribution,
  gid: unknown,
  service: unknown,
): Promise<unknown> {
  const [group, name] = [asString(gid, 'gid'), asString(service, 'service')];
  // Wait for pending calls that might create the group. `groups.get` runs after them and throws if it doesn't exist.
  await distribution.local.groups.get(group);
  const services = asRecord(Reflect.get(distribution, group), group);
  if (Object.hasOwn(services, name)) return services[name];
  throw new LabError('ERR_NO_SERVICE', `Group "${group}" has no service named "${name}".`);
}

/** Copies a new node's methods onto the previous node's service objects, and makes the new node use those objects. */
export function takeOverServices(fresh: LocalServices, earlier: LocalServices): void {
  for (const [name, methods] of Object.entries(fresh)) {
    const service: object = Object.assign(Reflect.get(earlier, name), methods);
    Reflect.set(fresh, name, service);
    void fresh.routes.put(service, name);
  }
}
