/**
 * The messages between the master and a remote agent, sent as JSON lines over the launch command's stdin and stdout.
 * The first line is the agent's source. Invitations contain the run's secret, so messages must never appear in
 * command-line arguments or in files that other users can read.
 */
import type { Invitation } from '../invitation.ts';
import type { Signal } from '../launcher.ts';
import type { Interfaces } from '../../net/interfaces.ts';

/** The files that a node needs, starting with its program. The contents are gzipped and base64-encoded. */
export type ProgramFiles = readonly (readonly [name: string, packed: string])[];

export type ToAgent =
  | { readonly kind: 'program'; readonly files: ProgramFiles }
  | {
      readonly kind: 'check';
      /** A command whose executable must exist on the host. Empty if there's nothing to check. */
      readonly command: readonly string[];
      /** The command's arguments that are file paths. */
      readonly files: readonly string[];
      /** The address at which the nodes must reach their parent. */
      readonly master: { readonly ip: string; readonly port: number };
    }
  | {
      readonly kind: 'start';
      /** The number that identifies the process in later messages. */
      readonly child: number;
      /** Whether the child's output is logged and periodically sent to the master. If not, it goes to stderr. */
      readonly logged: boolean;
      readonly invitation: Invitation;
    }
  | { readonly kind: 'signal'; readonly child: number; readonly name: Signal }
  /** A keep-alive. */
  | { readonly kind: 'alive' };

export type FromAgent =
  /** The agent's first message, which shows that the launch command works. */
  | { readonly kind: 'started' }
  | {
      readonly kind: 'checked';
      /** The names of any required files, including the executable, that are missing on the host. */
      readonly missing: readonly string[];
      /** The host's own IP address on its test connection to the master. */
      readonly ip?: string | undefined;
      readonly interfaces: Interfaces;
      /** Why the host could not reach the master. */
      readonly unreached?: string | undefined;
    }
  | {
      readonly kind: 'log';
      readonly child: number;
      /** The output since the previous message, one character per byte. It can end partway through a UTF-8 sequence. */
      readonly log: string;
    }
  | {
      readonly kind: 'ended';
      readonly child: number;
      readonly code: number | null;
      readonly signal: string | null;
      readonly lastWords: string;
      /** The remaining output, encoded as in a `log` message. */
      readonly log: string;
      /** The node's stable storage, if it may be restarted. */
      readonly memory?: string | undefined;
    };

/** Encodes a message as one JSON line. We escape U+2028 and U+2029, because the reader treats them as line breaks. */
export function encodeAgentLine(message: ToAgent | FromAgent): string {
  return `${JSON.stringify(message)
    .replaceAll('\u2028', String.raw`\u2028`)
    .replaceAll('\u2029', String.raw`\u2029`)}\n`;
}

/** How often the master sends a keep-alive, and how long an agent can go without a message before it exits. */
export const KEEP_ALIVE_MS = 10_000;
export const AGENT_IDLE_MS = 120_000;
