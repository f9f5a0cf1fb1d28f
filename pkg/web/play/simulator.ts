/** Starts the embedded simulator (`worker.ts`) in a web worker, and defines the messages exchanged with it. */
import type { WorkerReply, WorkerRequest } from './messages.ts';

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
