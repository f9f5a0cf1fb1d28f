/** Stands in for the services when a test runs in the simulator. Only `nodes.status.get` works there. */
import { mustPersist } from '../../algorithms/stable-storage.ts';
import { LabError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { joinWords } from '../../core/wording.ts';
import type { NodeStatus } from '../../experiment/node-program.ts';
import type { TraceRecord } from '../../trace/record.ts';
import { statusFieldsOf } from '../node/status-fields.ts';
import type { RunControl } from '../run-control.ts';
import type { SimParts } from './sim-parts.ts';

export class SimServices {
  readonly api: RunControl['services'] = {
    local: onlyWith('cluster.local', {}),
    nodes: onlyWith('cluster.nodes', {
      status: onlyWith('cluster.nodes.status', { get: this.#getStatus.bind(this) }),
    }),
  };
  readonly #sim: SimParts;
  readonly #delay: () => Promise<unknown>;
  readonly #statuses: Map<string, NodeStatus>;
  /** Each node's latest persisted record of each kind. */
  readonly #persisted = new Map<string, TraceRecord>();

  /** @param delay Waits for as long as a query takes. */
  constructor(sim: SimParts, delay: () => Promise<unknown>) {
    this.#sim = sim;
    this.#delay = delay;
    this.#statuses = new Map(sim.plan.setup.plan.ids.map((id) => [id, sim.program.status()]));
  }

  /** Like a real process, a restarted node remembers only what it persisted. */
  observe(record: TraceRecord): void {
    const { node, kind, id } = record;
    this.#statuses.get(node)?.observe(record);
    if (mustPersist(record)) this.#persisted.set(`${node} ${kind}`, record);
    if (kind !== 'back' || typeof id !== 'string') return;
    const status = this.#sim.program.status();
    for (const each of this.#persisted.values()) if (each.node === id) status.observe(each);
    this.#statuses.set(id, status);
  }

  async #getStatus(key: string, callback?: unknown): Promise<object> {
    if (callback !== undefined) throw needsTcp('status.get with a callback');
    await this.#delay();
    const answer: Record<'errors' | 'values', Record<string, unknown>> = { errors: {}, values: {} };
    for (const [id, { node }] of this.#sim.machines) {
      const fields = this.#fieldsOf(id);
      const read = fields.get(key);
      if (read === undefined) {
        const text = `Unknown status key "${key}". This experiment has ${joinWords([...fields.keys()])}. Keys that describe a process, such as port, need engine: 'tcp'.`;
        throw new LabError('ERR_UNKNOWN_KEY', text);
      }
      if (node.dead) continue;
      try {
        if (this.#sim.faults.isPaused(id))
          throw new LabError('ERR_PAUSED', `${id} is paused, so it can't respond.`);
        answer.values[id] = structuredClone(read());
      } catch (error) {
        answer.errors[id] = error;
      }
    }
    return answer;
  }

  #fieldsOf(id: NodeId): ReadonlyMap<string, () => unknown> {
    const { plan, machines, queue } = this.#sim;
    const [status, host] = [this.#statuses.get(id), machines.get(id)?.host];
    const fields = status && host && statusFieldsOf(plan.setup, status, host);
    return new Map(Object.entries({ ...fields, clock: () => queue.now }));
  }
}

function needsTcp(what: string): LabError {
  return new LabError('ERR_DURING', `${what} needs real processes. Call run() with engine: 'tcp'.`);
}

/** Returns services that throw when a test uses a member that isn't `supported`. */
function onlyWith(path: string, supported: object): never {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Every missing member throws.
  return new Proxy(supported, {
    get(target, name) {
      if (name in target || typeof name === 'symbol') return Reflect.get(target, name);
      throw needsTcp(`${path}.${name}`);
    },
  }) as never;
}
