/** `play`: serves the playground, optionally with an experiment file or a finished run loaded. */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { basename, dirname, join } from 'node:path';
import { brotliDecompressSync, gzipSync } from 'node:zlib';
import { ConfigError, errorText } from '../core/errors.ts';
import { loadConfig } from '../config/load.ts';
import { codeNamedIn } from '../config/named-code.ts';
import { readTextFile } from '../config/text-file.ts';
import { parseYaml } from '../config/yaml-source.ts';
import { kindOf } from '../kinds/kind-lookup.ts';
import { summaryOf } from '../lab/result.ts';
import { shellWord } from '../lab/launch/shell.ts';
import { play } from '../lab/play/play.ts';
import { playSceneOf, type PlayLaunch } from '../lab/play/scene.ts';
import { StoredRun } from '../lab/stored/stored-run.ts';
import { packageFile } from '../runtime/files.ts';
import { consentPage } from './consent-page.ts';
import { listenForInterrupt, UsageError, defineCommand } from './command.ts';
import { EXIT } from './exit-codes.ts';
import { commandText, displayPath } from './invocation.ts';
import { sendError, sendPage, servePages } from './page-server.ts';
import { openInBrowser } from './open-browser.ts';
import { isHelpOrVersion, createParser } from './parser.ts';
import type { ExperimentConfig, KindName } from '../experiment/experiment.ts';
import { planRun } from '../lab/planner.ts';
import { flagOption, numberOption } from './option-types.ts';
import { once } from 'node:events';

/** The seed of experiments that set none. It must equal `PLAYGROUND_SEED` in `web/simulate.ts`. */
const DEFAULT_SEED = 1;

export const main = defineCommand('play', async (argv, script) => {
  const args = await createParser(argv, script, 1)
    .usage(
      '$0 [RUN or FILE]\n\nOpens the playground in the browser: watch an experiment, let more nodes fail, and ' +
        'look at each step. RUN is a run folder, FILE an experiment, such as the shrunk.yaml of a search.',
    )
    .option('port', {
      ...numberOption('Listen on this port of 127.0.0.1 (0: any free one)'),
      default: 0,
    })
    .option('open', flagOption('Open it in the browser'))
    .parseAsync();
  if (isHelpOrVersion(args)) return EXIT.pass;
  const { port } = args;
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new UsageError('--port takes a number from 0 to 65535');
  }
  const [given] = args._;
  const experiment = given === undefined ? undefined : readExperiment(String(given));
  // The file may come from a stranger, so its code must not run before the user agrees.
  let html =
    experiment === undefined || experiment.code.length === 0
      ? await playgroundHtml(experiment)
      : undefined;
  const action = `/run/${randomUUID()}`;
  /** Called when the user has agreed to run the code. */
  const onConsent = async (response: ServerResponse): Promise<void> => {
    try {
      html = await playgroundHtml(experiment);
      response.writeHead(303, { location: '/' }).end();
    } catch (error) {
      sendError(response, 500, errorText(error));
    }
  };
  const server = await servePages((path, { method }, response) => {
    if (path === action && method === 'POST' && experiment !== undefined) void onConsent(response);
    else if (path !== '/') sendError(response, 404, 'the playground is at /');
    else sendPage(response, html ?? consentPage({ file: '', code: [], ...experiment, action }));
  }, port);
  const url = `${server.origin}/`;
  const { signal, dispose } = listenForInterrupt();
  process.stdout.write(`${url}\nPress Ctrl-C to stop the playground.\n`);
  const failure = args.open ? await openInBrowser(url) : undefined;
  if (failure !== undefined) {
    process.stderr.write(`No browser could be opened (${failure}). Open the address above.\n`);
  }
  if (!signal.aborted) await once(signal, 'abort');
  dispose();
  server.close();
  return EXIT.pass;
});

/** The experiment file to be shown. */
interface ExperimentSource {
  readonly file: string;
  readonly text: string;
  /** The user code that the experiment would run. */
  readonly code: readonly string[];
}

function readExperiment(path: string): ExperimentSource {
  const file = experimentFileIn(path);
  const text = readTextFile(file);
  const source = parseYaml(text);
  return { file, text, code: 'value' in source ? codeNamedIn(source.value) : [] };
}

async function playgroundHtml(experiment: ExperimentSource | undefined): Promise<string> {
  const opened = experiment === undefined ? {} : await pageDataOf(experiment);
  const page = brotliDecompressSync(readFileSync(packageFile('#lib/play.html.br'))).toString();
  const data = { ...opened, run: `${commandText('run')} --config` };
  const packed = gzipSync(JSON.stringify(data)).toString('base64');
  return page.replace('id="data">', () => `id="data">${packed}`);
}

/** The data that the page needs to show a file or a run folder. */
async function pageDataOf({ file, text }: ExperimentSource): Promise<PlayLaunch> {
  const overTcp = outcomeOverTcp(file);
  const data = {
    text,
    file: shellWord(displayPath(file)),
    ...(overTcp === undefined ? {} : { overTcp }),
  };
  const config = tryLoadConfig(file, text);
  if (config === undefined) return data;
  const seed = config.seed ?? DEFAULT_SEED;
  if (!hasUserCode(config, seed)) return data;
  // A browser cannot run user code, so the run is simulated here and embedded in the page.
  return { ...data, recorded: playSceneOf(config, await play(config, { seed })) };
}

function experimentFileIn(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return path;
  const file = ['shrunk.yaml', 'config.yaml'].map((name) => join(path, name)).find(existsSync);
  if (file !== undefined) return file;
  const message = 'this folder holds no run: it has no config.yaml';
  throw new ConfigError(path, [{ path: '', message }]);
}

/** The outcome of the run to which this file belongs, if it was one over TCP. */
function outcomeOverTcp(file: string): string | undefined {
  const folder = dirname(file);
  if (basename(file) !== 'config.yaml' || !existsSync(join(folder, 'result.json')))
    return undefined;
  const { result } = StoredRun.open(folder);
  return result.engine === 'tcp' ? summaryOf(result) : undefined;
}

/** @returns undefined if the experiment is invalid; the page then shows the errors, which can be fixed there. */
function tryLoadConfig(file: string, text: string): ExperimentConfig | undefined {
  try {
    return loadConfig({ file, text, overrides: { engine: 'sim' } });
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

/** Whether the experiment runs user code, which needs Node. */
function hasUserCode<K extends KindName>(config: ExperimentConfig<K>, seed: number): boolean {
  const kind = kindOf<K>(config);
  return (
    config.experiment === 'protocol' ||
    kind.userCodeFilesOf?.(planRun<K>(config, seed).setup.plan) !== undefined
  );
}
