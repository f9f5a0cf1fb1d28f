/**
 * The live terminal display for a gossip run. It shows rumor progress, membership views, the spread of the estimates,
 * and recent events. Every line fits within the terminal's width.
 */
import colours from 'picocolors';
import type { GossipConfig } from '../schema.ts';
import type { RunEvent } from '../../../experiment/run-event.ts';
import { truncate, runHeading } from '../../../experiment/view/text.ts';
import { wrap } from '../../../core/wording.ts';
import { formatShort } from '../../../core/rounding.ts';
import { gossipHeadline } from './headline.ts';
import { GossipProgress } from './progress.ts';

const DEFAULT_COLUMNS = 80;
const BAR_MAX = 40;
const EVENTS_MAX = 8;
/** In a larger cluster, we show only the nodes that are suspected or considered dead. */
const NODES_MAX = 12;

export class GossipPicture {
  readonly #config: GossipConfig;
  readonly #head: string;
  readonly #progress: GossipProgress;

  constructor(config: GossipConfig, seed: number) {
    this.#config = config;
    this.#head = runHeading(config.name, gossipHeadline(config, seed));
    this.#progress = new GossipProgress(config);
  }

  observe(event: RunEvent): void {
    this.#progress.observe(event);
  }

  draw(columns: number | undefined): string {
    // Leave the last column empty, because some terminals wrap as soon as it's written to.
    const width = (columns || DEFAULT_COLUMNS) - 1;
    return [
      ...wrap(this.#head, width),
      ...this.#rumorLines(width).map((line) => truncate(line, width)),
      ...this.#memberLines(width),
      ...this.#averageLines().map((line) => truncate(line, width)),
      ...this.#progress.events.slice(-EVENTS_MAX).map((text) => truncate(`  ${text}`, width)),
      colours.dim(truncate(`  ${this.#status()}`, width)),
    ].join('\n');
  }

  #rumorLines(width: number): string[] {
    if (this.#config.gossip === undefined) return [];
    const { count } = this.#config.gossip.messages;
    const { published, deliveries, everywhere, of } = this.#progress;
    const barWidth = Math.max(0, Math.min(BAR_MAX, width - 45));
    const bar = (share: number): string =>
      '█'.repeat(Math.round(share * barWidth)).padEnd(barWidth, '·');
    const heard = published === 0 ? 0 : deliveries / (published * Math.max(1, of - 1));
    return [
      `  Started:   ${bar(published / count)} ${published} of ${count} rumors`,
      `  Delivered: ${bar(heard)} ${deliveries} times (finished rumors: ${everywhere})`,
    ];
  }

  #memberLines(width: number): string[] {
    if (this.#config.membership === undefined) return [];
    const { ids } = this.#progress;
    return ids.flatMap((id) => {
      const seen = this.#progress.tallyOf(id);
      if (seen === undefined) return [];
      const { alive, suspect, dead } = seen;
      if (ids.length > NODES_MAX && suspect + dead === 0) return [];
      // Truncate before coloring, because color codes take no width.
      const text = truncate(
        `  ${id.padEnd(6)} seen as alive by ${alive}, suspect by ${suspect}, dead by ${dead}`,
        width,
      );
      if (dead > 0) return colours.red(text);
      return suspect > 0 ? colours.yellow(text) : text;
    });
  }

  #averageLines(): string[] {
    const { cycle, range } = this.#progress;
    if (this.#config.averaging === undefined || range === undefined) return [];
    const { cycles } = this.#config.averaging;
    return [`  Cycle ${cycle} of ${cycles}: spread ${formatShort(range, 3)}`];
  }

  #status(): string {
    const { of, joined, connected, phase, cause } = this.#progress;
    switch (phase) {
      case 'starting':
        return `Starting: ${joined} of ${of} nodes joined, ${connected} fully connected`;
      case 'running':
        return 'Running';
      case 'ending':
        return `Finished: ${cause}`;
    }
  }
}
