/** Starts the embedded simulator (`worker.ts`) in a web worker, and defines the messages exchanged with it. */
import type { ConfigIssue } from '../../core/errors.ts';
import type { PlayOptions } from '../../lab/play/play.ts';
import type { PlayScene } from '../../lab/play/scene.ts';
import type { Control } from './controls.ts';
import type { GraphStage } from './graph-stage.ts';

export interface Simulator {
  send(request: WorkerRequest): void;
}

export function startSimulator(onReply: (reply: WorkerReply) => void): Simulator {
  const script = document.querySelector('#simulator')?.textContent ?? '';
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = new Worker(url);
  worker.addEventListener('message', ({ data }: MessageEvent<WorkerReply>) => onReply(data));
  worker.addEventListener('error', ({ message }) => onReply({ kind: 'broken', message }));
  return { send: (request) => worker.postMessage(request) };
}

export type WorkerRequest =
  | {
      readonly kind: 'play';
      readonly text: string;
      readonly fromStep: number;
      readonly hurried: NonNullable<PlayOptions['hurried']>;
    }
  /** Updates the YAML with a control's new value. */
  | {
      readonly kind: 'choose';
      readonly text: string;
      readonly field: string;
      readonly value: string;
    }
  /** Increments the seed in the YAML. */
  | { readonly kind: 'reseed'; readonly text: string };

export type WorkerReply =
  | {
      readonly kind: 'played';
      readonly scene: PlayScene;
      readonly warnings: readonly string[];
      readonly controls: readonly Control[];
      readonly graph: GraphStage | undefined;
    }
  /** The YAML isn't a valid experiment. */
  | { readonly kind: 'refused'; readonly issues: readonly ConfigIssue[] }
  /** The control change would make the experiment invalid, so the YAML is left unchanged. */
  | { readonly kind: 'declined'; readonly issues: readonly ConfigIssue[] }
  | { readonly kind: 'edited'; readonly text: string }
  /** An unexpected error, which indicates a bug. */
  | { readonly kind: 'broken'; readonly message: string };
