/** Starts the embedded simulator (`worker.ts`) in a web worker, and defines the messages exchanged with it. */
import type { ConfigIssue } from '../../core/errors.ts';
import type { PlayScene } from '../../lab/play/scene.ts';
import type { Delivery } from '../../lab/play/flights.ts';
import type { Control } from './controls.ts';
import type { GraphStage } from './graph-stage.ts';

/** Returns a function that sends a request to the simulator. */
export function startSimulator(
  onReply: (reply: WorkerReply) => void,
): (request: WorkerRequest) => void {
  const script = document.querySelector('#simulator')?.textContent ?? '';
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = new Worker(url);
  worker.addEventListener('message', ({ data }: MessageEvent<WorkerReply>) => onReply(data));
  worker.addEventListener('error', ({ message }) => onReply({ kind: 'broken', message }));
  return (request) => worker.postMessage(request);
}

export type WorkerRequest =
  | { readonly kind: 'play'; readonly text: string; readonly fromStep: number }
  /** Updates the YAML with a control's new value. */
  | {
      readonly kind: 'choose';
      readonly text: string;
      readonly field: string;
      readonly value: string;
    }
  /** Adds a delivery to the YAML, and drops those that come after it. Without a delivery, it drops them all. */
  | { readonly kind: 'deliver'; readonly text: string; readonly delivery: Delivery | undefined }
  /** Increments the seed in the YAML. */
  | { readonly kind: 'reseed'; readonly text: string };

export type WorkerReply =
  | {
      readonly kind: 'played';
      readonly scene: PlayScene;
      /** The YAML with the seed that was used. */
      readonly seeded: string;
      readonly warnings: readonly string[];
      readonly controls: readonly Control[];
      readonly graph: GraphStage | undefined;
    }
  /** The YAML isn't a valid experiment. */
  | { readonly kind: 'refused'; readonly issues: readonly ConfigIssue[] }
  /** The control change would make the experiment invalid, so the YAML is left unchanged. */
  | { readonly kind: 'declined'; readonly issues: readonly ConfigIssue[] }
  /** `dropped` counts the manual deliveries that the edit removed. */
  | { readonly kind: 'edited'; readonly text: string; readonly dropped: number }
  /** An unexpected error, which indicates a bug. */
  | { readonly kind: 'broken'; readonly message: string };
