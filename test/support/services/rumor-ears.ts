/** Helpers for recording the rumors that nodes receive and waiting for both callbacks of `gossip.send`. */
import { expect } from 'chai';
import { services, valueOf, type CallResponse, type Cluster, type Member } from './cluster.ts';

type Done = (error: unknown) => void;

export interface ReceivedTestRumor {
  readonly sid: string;
  readonly text: unknown;
}

/** Installs an `ear` service on each node, and returns a shared log of the rumors they receive. */
export async function installRumorListeners(
  cluster: Cluster,
  members: readonly Member[],
): Promise<ReceivedTestRumor[]> {
  const heard: ReceivedTestRumor[] = [];
  for (const { local, sid } of members) {
    const ear = {
      hear: (text: unknown, done: Done) => {
        heard.push({ sid, text });
        done(null);
      },
    };
    await valueOf(cluster, (take) => local.routes.put(ear, 'ear', take));
  }
  return heard;
}

/** Sends a rumor to a group's `ear` services. Returns arrays that collect the results of both callbacks. */
export function startTestRumor(
  from: Member,
  args: readonly unknown[],
  gid = 'crew',
): { readonly first: CallResponse[]; readonly delivered: CallResponse[] } {
  const [first, delivered]: [CallResponse[], CallResponse[]] = [[], []];
  services(from, gid).gossip.send(
    args,
    { service: 'ear', method: 'hear' },
    (error, value) => first.push({ error, value, more: undefined }),
    (error, value) => delivered.push({ error, value, more: undefined }),
  );
  return { first, delivered };
}

/** Sends a rumor and returns the results of both callbacks, asserting that each is called exactly once. */
export async function sendRumorAndWait(
  cluster: Cluster,
  from: Member,
  args: readonly unknown[],
  gid = 'crew',
): Promise<{ readonly first: CallResponse; readonly delivered: CallResponse }> {
  const answers = startTestRumor(from, args, gid);
  await cluster.until(() => answers.first.length > 0 && answers.delivered.length > 0);
  await cluster.settle();
  const [first, delivered] = [answers.first[0], answers.delivered[0]];
  expect([answers.first.length, answers.delivered.length]).to.deep.equal([1, 1]);
  if (first === undefined || delivered === undefined) throw new Error('unreachable');
  return { first, delivered };
}
