/** Bundles scripts for the browser. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { REPO_ROOT } from '../repository.ts';

interface Build {
  browserScript(entry: string, name?: string): Promise<string>;
}

/** @param name The global variable that will hold what the file exports. */
export async function browserScript(entry: string, name: string): Promise<string> {
  const build = (await import(pathToFileURL(join(REPO_ROOT, 'cmd/build.js')).href)) as Build;
  return await build.browserScript(entry, name);
}
