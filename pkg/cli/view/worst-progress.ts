/** Shows the progress of `faults.worstCase`, which can take a while before the first run starts. */
import { worstProgress } from '../../experiment/search/worst-progress.ts';
import { createStatusLine } from './status-line.ts';

export function showWorstProgress(quiet: boolean): void {
  // Hiding the cursor installs a signal handler, and the search never yields, so Ctrl-C would have to wait for it.
  worstProgress.line = createStatusLine(process.stderr, quiet, { showCursor: true });
}
