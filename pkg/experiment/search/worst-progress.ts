/** Lets a command show the progress of a search for the worst case, which runs in the middle of planning a run. */
export interface WorstProgress {
  show(text: string): void;
  /** Called when a search ends. */
  clear(): void;
}

/** Only the main thread of a command sets it. */
export const worstProgress: { line?: WorstProgress } = {};
