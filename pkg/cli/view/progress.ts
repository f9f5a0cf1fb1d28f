/** Shows a run's progress. It's redrawn in place on a terminal, and printed line by line to files and pipes. */
import { createLogUpdate } from 'log-update';
import { phaseLines } from '../../experiment/view/run-progress.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import { nodeCount } from '../../experiment/schema/nodes.ts';
import { NODES_MAX } from '../../experiment/node-limits.ts';
import type { RunEvent } from '../../experiment/run-event.ts';
import { canRedraw, fitText, knownWidth } from './terminal.ts';
import { type ExperimentConfig, type KindName } from '../../experiment/experiment.ts';
import { printable, printableData } from './printable.ts';
import { runHeading } from '../../experiment/view/text.ts';
import { settingNotes } from '../../config/setting-notes.ts';

interface ProgressView {
  observe(event: RunEvent): void;
  /** Leaves the last output on the screen. Safe to call more than once. */
  end(): void;
}

interface ProgressViewOptions {
  readonly config: ExperimentConfig;
  readonly seed: number;
  readonly out: NodeJS.WriteStream;
  readonly quiet: boolean;
}

/** The redraw interval: short enough to look smooth, and long enough not to slow the run. */
const REDRAW_MS = 60;

/** With thousands of nodes, we print only the first few lines for each of these kinds of record. */
const PER_NODE_KINDS = new Set([
  'decide',
  'fact',
  'answer',
  'log',
  'threw',
  'warning',
  'fault',
  'crash',
  'gone',
  'back',
  'joined',
]);
const SIMILAR_LINES_MAX = 10;

export function createProgressView(options: ProgressViewOptions): ProgressView {
  if (options.quiet) return { observe: () => undefined, end: () => undefined };
  options.out.write(fitText(notesText(options.config), knownWidth(options.out.columns)));
  const safe = { ...options, config: { ...options.config, name: printable(options.config.name) } };
  const view = canRedraw(options.out) ? redrawnView(safe) : lineByLineView(safe);
  return {
    observe: (event) => view.observe(hasUserText(event) ? printableData(event) : event),
    end: () => view.end(),
  };
}

/** Formats the notes about data loaded from the experiment's files, one per line. */
export function notesText(
  config: ExperimentConfig,
  warnings = settingNotes(config),
  variants: readonly ExperimentConfig[] = [config],
): string {
  const notes = [
    ...(config.fromFiles?.notes ?? []),
    ...new Set(variants.flatMap(codeNotesOf)),
    ...warnings.map((text) => `Warning: ${text}`),
  ];
  return notes.map((note) => `${printable(note)}\n`).join('');
}

function codeNotesOf<K extends KindName>(config: ExperimentConfig<K>): readonly string[] {
  return kindOf<K>(config).codeNotes?.(config) ?? [];
}

function hasUserText(event: RunEvent): boolean {
  return (
    event.kind !== 'record' ||
    ['log', 'fact', 'threw', 'request', 'answer', 'decide'].includes(event.record.kind)
  );
}

function lineByLineView({ config, seed, out }: ProgressViewOptions): ProgressView {
  const lines = kindOf(config).view.lines(config, seed);
  out.write(`${runHeading(config.name, lines.description)}\n`);
  const isLarge = nodeCount(config) > NODES_MAX;
  const printed = new Map<string, number>();
  return {
    observe: (event) => {
      const kind = event.kind === 'record' ? event.record.kind : '';
      for (const line of lines.observe(event)) {
        const before = printed.get(kind) ?? 0;
        if (isLarge && PER_NODE_KINDS.has(kind)) printed.set(kind, before + 1);
        if (before < SIMILAR_LINES_MAX) out.write(`${line}\n`);
        else if (before === SIMILAR_LINES_MAX) out.write('Leaving out more lines like these\n');
      }
    },
    end: () => undefined,
  };
}

function redrawnView({ config, seed, out }: ProgressViewOptions): ProgressView {
  const picture = kindOf(config).view.picture(config, seed);
  const update = createLogUpdate(out);
  let waiting: readonly string[] = [];
  const draw = (): void => update([picture.draw(out.columns), ...waiting].join('\n'));
  const timer = setInterval(draw, REDRAW_MS);
  let ended = false;
  return {
    observe: (event) => {
      if (event.kind === 'joined') waiting = event.count < event.of ? phaseLines(event) : [];
      picture.observe(event);
    },
    end: () => {
      if (ended) return;
      ended = true;
      clearInterval(timer);
      draw();
      update.done();
    },
  };
}
