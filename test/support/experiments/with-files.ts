/** Loads an experiment along with the files that it refers to. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadConfig } from '../../../pkg/config/load.ts';

export function loadWithFiles(folder: string, text: string, files: Record<string, string> = {}) {
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return loadConfig({
    file: join(folder, 'x.yaml'),
    text: `engine: sim\nseed: 1\n${text.replaceAll(/^ +/gm, '')}`,
  });
}
