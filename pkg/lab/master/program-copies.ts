/** Collects the nodes' reports about copies of `protocol.program` that differ from the master's. */
import { getOrInsert } from '../../core/maps.ts';
import { shortList } from '../../core/wording.ts';
import type { ToMaster } from '../control/messages.ts';
import { hostOf, type MasterOptions } from './options.ts';

const LISTED_MAX = 8;

export class ProgramCopies {
  readonly #options: MasterOptions;
  /** The hosts on which each file differs. */
  readonly #hosts = new Map<string, Set<string>>();

  constructor(options: MasterOptions) {
    this.#options = options;
  }

  add(report: Extract<ToMaster, { kind: 'differs' }>): void {
    for (const path of report.files)
      getOrInsert(this.#hosts, path, () => new Set()).add(hostOf(this.#options, report));
  }

  /** Why the run can't go on, if a script that the command names differs. */
  get problem(): string | undefined {
    const differences = this.#differences(true);
    return differences.length === 0
      ? undefined
      : `${differences.join('; ')}. Copy the master's version to every host`;
  }

  get warnings(): readonly string[] {
    const { scripts = [] } = this.#options;
    return [
      ...this.#differences(false).map(
        (text) => `${text}. If the program imports that file, copy it and run again.`,
      ),
      ...scripts
        .filter(({ isNamed, digest }) => isNamed && digest === undefined)
        .map(
          ({ path }) =>
            `The master can't read ${path}, so it couldn't check that every host has the same version. Give the script the same absolute path on every machine.`,
        ),
    ];
  }

  #differences(isNamed: boolean): readonly string[] {
    return (this.#options.scripts ?? []).flatMap((script) => {
      const hosts = [...(this.#hosts.get(script.path) ?? [])].toSorted();
      return script.isNamed === isNamed && hosts.length > 0
        ? `${script.path} on ${shortList(hosts, LISTED_MAX, LISTED_MAX)} differs from the master's copy`
        : [];
    });
  }
}
