/**
 * The messages between a master and its agent on another host: lines of JSON on the stdin and stdout of the command
 * that started the agent. The first line is the agent's source. Nothing of this appears in arguments or in files
 * that others can read, because invitations contain the secret of the run.
 */
import type { Invitation } from '../invitation.ts';
import type { Signal } from '../launcher.ts';

/** The files that a node needs, its program first. Their content is compressed (gzip, base64). */
export type ProgramFiles = readonly (readonly [name: string, packed: string])[];

export type ToAgent =
  | { readonly kind: 'program'; readonly files: ProgramFiles }
  | {
      readonly kind: 'check';
      /** A command whose program must exist on the host; empty if there is none. */
      readonly command: readonly string[];
      /** The arguments that are paths of files. */
      readonly files: readonly string[];
      /** The address at which the nodes must reach their parent. */
      readonly master: { readonly ip: string; readonly port: number };
    }
  | {
      readonly kind: 'start';
      /** The number that identifies the process in later messages. */
      readonly child: number;
      /** Whether the output is logged and sent periodically. Otherwise it goes to stderr at once. */
      readonly logged: boolean;
      readonly invitation: Invitation;
    }
  | { readonly kind: 'signal'; readonly child: number; readonly name: Signal }
  /** A keep-alive. */
  | { readonly kind: 'alive' };

export type FromAgent =
  | {
      readonly kind: 'checked';
      /** The program and the files that the host lacks. */
      readonly missing: readonly string[];
      /** The local address from which the host reached the master. */
      readonly ip?: string | undefined;
      /** Why the host could not reach the master. */
      readonly unreached?: string | undefined;
    }
  | {
      readonly kind: 'log';
      readonly child: number;
      /**
       * The output since the previous message, one character per byte: the last multi-byte character may be
       * incomplete.
       */
      readonly log: string;
    }
  | {
      readonly kind: 'ended';
      readonly child: number;
      readonly code: number | null;
      readonly signal: string | null;
      readonly lastWords: string;
      /** The rest of the output, in the same encoding. */
      readonly log: string;
      /** The node's stable storage, if it may be restarted. */
      readonly memory?: string | undefined;
    };

/** The reader treats U+2028 and U+2029 as line ends, although JSON allows them unescaped. */
export function encodeAgentLine(message: ToAgent | FromAgent): string {
  return `${JSON.stringify(message)
    .replaceAll('\u2028', String.raw`\u2028`)
    .replaceAll('\u2029', String.raw`\u2029`)}\n`;
}

/** The interval of the master's keep-alives, and the silence after which an agent ends, in ms. */
export const KEEP_ALIVE_MS = 10_000;
export const AGENT_IDLE_MS = 120_000;
