/** The sections `trace`, `master` and `security`: how any experiment is run and kept. */
import * as z from 'zod';
import { SECURITY_MODES } from '../../../net/security-mode.ts';
import { hostSchema, listenSchema, millisSchema, portSchema } from './values.ts';

/** The default of `master.runMs`. */
export const RUN_MS = 120_000;

const KEPT =
  'What is kept of the run. `facts`: rounds, decisions, crashes; `full`: also every send and ' +
  'receive, much larger; `off`: nothing is written to disk';

const about = { description: 'The journal of the run.' };

export const traceSchema = z
  .strictObject({
    level: z
      .enum(['off', 'facts', 'full'])
      .default('facts')
      .meta({ description: `${KEPT}.` }),
  })
  .prefault({})
  .meta(about);

/** For gossip, where the simulator can count nodes instead of following each (`nodes.ts`, `isCrowd`). */
export const gossipTraceSchema = z
  .strictObject({
    level: z
      .enum(['off', 'sums', 'facts', 'full'])
      .default('facts')
      .meta({
        description:
          `${KEPT}. Or \`sums\`: only totals for each round, which is much faster, and the only choice for ` +
          '[more than 1,000 nodes](gossip.md#a-million-nodes).',
      }),
  })
  .prefault({})
  .meta(about);

export const masterSchema = z
  .strictObject({
    ip: hostSchema.default('127.0.0.1').meta({
      description: 'Address at which the nodes reach the master, and on which it listens.',
    }),
    listen: listenSchema.meta({
      description:
        'Address on which the master listens, if it is not `ip`; 0.0.0.0: on all. Default with `--launch`: on ' +
        'all, unless only this machine can reach `ip`.',
    }),
    port: portSchema.default(0).meta({
      description:
        'Port on which the master listens. 0: any free one; set one if you start nodes by hand.',
    }),
    joinMs: millisSchema.gt(0).default(30_000).meta({
      description: 'The run ends as `unknown` when not every node has joined after this long.',
      unit: 'ms',
    }),
    runMs: millisSchema.gt(0).default(RUN_MS).meta({
      description: 'The run ends as `unknown` when it has not come to an end after this long.',
      unit: 'ms',
    }),
  })
  .prefault({})
  .meta({ description: 'The coordinator: it starts, watches and judges the run.' });

export const securitySchema = z
  .strictObject({
    mode: z
      .enum(SECURITY_MODES)
      .default('auth')
      .meta({
        description:
          'How the processes of a run know each other. `auth`: each proves that it knows the ' +
          "run's secret; `tls`: the same, and messages are encrypted; `off`: nothing is " +
          'proved, for addresses of this machine (127.0.0.1) only. Default: `auth`, or `tls` where other ' +
          'machines can reach the master or a node.',
      }),
  })
  .prefault({})
  .meta({ description: 'Who may connect, and whether messages are encrypted.' });
