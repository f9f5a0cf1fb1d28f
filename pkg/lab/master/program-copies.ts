/** Collects the nodes' reports about copies of `protocol.program` that differ from the master's. */
import { groupBy } from '../../core/maps.ts';
import { shortList } from '../../core/wording.ts';
import type { ToMaster } from '../control/messages.ts';
import { hostOf, type MasterOptions } from './options.ts';

type Report = Extract<ToMaster, { kind: 'differs' }>;

const LISTED_MAX = 6;

export class ProgramCopies {
  readonly #options: MasterOptions;
  readonly #reports: Report[] = [];

  constructor(options: MasterOptions) {
    this.#options = options;
  }

  add(report: Report): void {
    this.#reports.push(report);
  }

  /** Why the run can't go on, if the script or one of its imports differs. */
  get problem(): string | undefined {
    const places = this.#places(({ changed }) => changed.filter((path) => this.#isUsed(path)));
    return places.length === 0
      ? undefined
      : `${places.join(' and ')} differs from the master's copy. Copy the master's version to every host`;
  }

  get warnings(): readonly string[] {
    const { scripts = [] } = this.#options;
    const others = this.#places(({ changed }) => changed.filter((path) => !this.#isUsed(path)));
    const unread = scripts.filter(({ role, digest }) => role === 'main' && digest === undefined);
    const advice = "If the program uses that code, copy the master's version and run again.";
    return [
      ...others.map((place) => `There's a different version of ${place}. ${advice}`),
      ...this.#places(({ missing }) => missing).map(
        (place) => `There's no copy of ${place}. ${advice}`,
      ),
      ...unread.map(
        ({ path }) =>
          `The master can't check that every host has the same version of "${path}". In protocol.program, name the script by a path that exists on every machine.`,
      ),
    ];
  }

  #isUsed(file: string): boolean {
    return this.#options.scripts?.find(({ path }) => path === file)?.role !== 'neighbor';
  }

  /** Returns phrases such as `a.py, b.py on beta, gamma`. */
  #places(filesOf: (report: Report) => readonly string[]): readonly string[] {
    const reports = this.#reports.filter((report) => filesOf(report).length > 0);
    return [...groupBy(reports, (report) => listOf(filesOf(report)))].map(
      ([files, alike]) =>
        `${files} on ${listOf(alike.map((report) => hostOf(this.#options, report)).toSorted())}`,
    );
  }
}

function listOf(names: readonly string[]): string {
  return shortList([...new Set(names)], LISTED_MAX, LISTED_MAX);
}
