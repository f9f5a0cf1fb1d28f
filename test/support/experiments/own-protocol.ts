/** Simulates custom protocols that tests supply as source code. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProtocolResult } from '../../../pkg/kinds/protocol/result.ts';
import { run } from '../../../pkg/lab/index.ts';
import { detailsOf } from '../facts.ts';
import { temporaryFolders } from '../temporary.ts';

export interface CustomProtocolOptions {
  /** The `protocol` section, except for `protocol.file`. */
  readonly protocol?: object;
  readonly nodes?: object;
  readonly seed?: number;
  readonly faults?: object;
  readonly network?: object;
  /** Extra files to write next to the protocol, keyed by name. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Returns a function that simulates a protocol, given the source of a JavaScript module or a Python program. */
export function protocolRunner(): (
  code: string,
  more?: CustomProtocolOptions,
) => Promise<ProtocolResult> {
  const folder = temporaryFolders();
  return async (code, { protocol, nodes = { count: 3 }, seed = 1, files = {}, ...more } = {}) => {
    const base = folder();
    const isProgram = code.startsWith('#!');
    const name = isProgram ? 'mine.py' : 'mine.mjs';
    for (const [file, text] of Object.entries({ ...files, [name]: code }))
      writeFileSync(join(base, file), text);
    const source = isProgram ? { program: ['python3', `./${name}`] } : { file: `./${name}` };
    const experiment: object = {
      experiment: 'protocol',
      protocol: { ...source, ...protocol },
      nodes,
      ...more,
    };
    const result = await run(JSON.parse(JSON.stringify(experiment)), {
      engine: 'sim',
      seed,
      baseFolder: base,
    });
    if (result.experiment !== 'protocol') throw new Error('it is a protocol');
    return result;
  };
}

/** Returns a check's message, prefixed with its verdict. */
export function checkVerdictText({ checks }: Pick<ProtocolResult, 'checks'>, name: string): string {
  const found = checks.find((check) => check.name === name);
  return found === undefined ? 'nothing' : `${found.verdict}: ${detailsOf(found)}`;
}
