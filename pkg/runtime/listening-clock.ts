/**
 * The clock of a node whose program may block the event loop. Node.js runs timers that are due before
 * it reads sockets. Here whatever has arrived is read first, so that a peer does not time out when
 * its answer has already arrived.
 */
import type { Millis } from '../core/ids.ts';
import { WallClock } from '../net/wall-clock.ts';

export class IoFirstClock extends WallClock {
  override after(delay: Millis, callback: () => void): () => void {
    let immediate: NodeJS.Immediate | undefined;
    // Immediates run once the sockets have been read.
    const cancel = super.after(delay, () => {
      immediate = setImmediate(callback);
    });
    return () => {
      cancel();
      clearImmediate(immediate);
    };
  }
}
