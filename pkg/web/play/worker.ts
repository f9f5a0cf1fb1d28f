/** The web worker that simulates runs for the playground, so that the page stays responsive. */
import * as z from 'zod';
import { settingNotes } from '../../config/setting-notes.ts';
import { parseYaml } from '../../config/yaml-source.ts';
import type { Delivery } from '../../lab/play/flights.ts';
import { ConfigError, errorText, LabError } from '../../core/errors.ts';
import { play } from '../../lab/play/play.ts';
import { playSceneOf } from '../../lab/play/scene.ts';
import { setsForOneRun } from '../../lab/play/one-run.ts';
import { playgroundConfigOf, PLAYGROUND_SEED } from '../simulate.ts';
import { applyChoice, controlsOf } from './controls.ts';
import { setYamlValue } from './yaml-edit.ts';
import { graphStageOf } from './graph-stage.ts';
import type { WorkerReply, WorkerRequest } from './simulator.ts';
import type { ExperimentConfig } from '../../experiment/experiment.ts';

// Turn off zod's validator compilation, because the page's content security policy forbids evaluating strings.
z.config({ jitless: true });

/** The wall-clock time limit for a run. After that, we stop the run and suggest using the command line. */
const RUN_MS_MAX = 30_000;

/** Aborts the current request. */
let current = new AbortController();

globalThis.addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  current.abort('a newer request replaced it');
  current = new AbortController();
  void handleRequest(data, current);
});

async function handleRequest(request: WorkerRequest, control: AbortController): Promise<void> {
  const reply = await replyTo(request, control);
  if (reply !== undefined) globalThis.postMessage(reply);
}

async function replyTo(
  request: WorkerRequest,
  control: AbortController,
): Promise<WorkerReply | undefined> {
  try {
    const config = playgroundConfigOf(request.text);
    const { deliveries = [] } = config.network;
    const edited = (
      text: string,
      kept: readonly Delivery[] = [],
      added?: Delivery,
    ): WorkerReply => ({
      kind: 'edited',
      text: withDeliveries(text, added ? [...kept, added] : kept),
      dropped: deliveries.length - kept.length,
    });
    switch (request.kind) {
      case 'play':
        return await playReply(config, request, control);
      case 'choose':
        return edited(applyChoice(request.text, request.field, request.value));
      case 'deliver': {
        const { text, delivery } = request;
        // A delivery changes the rest of the run, so later deliveries no longer fit.
        const kept = deliveries.filter(({ atMs }) => atMs < (delivery?.atMs ?? 0));
        return edited(text, kept, delivery);
      }
      case 'reseed':
        return edited(setYamlValue(request.text, ['seed'], (config.seed ?? PLAYGROUND_SEED) + 1));
    }
  } catch (error) {
    if (error instanceof ConfigError) {
      // The page has no command line, so advice shows a setting as YAML.
      const issues = error.issues.map((issue) => ({
        ...issue,
        message: issue.message.replaceAll(/--set (?:'([\w.]+)=([^']*)'|([\w.]+)=)/g, '$1$3: $2'),
      }));
      return { kind: request.kind === 'play' ? 'refused' : 'declined', issues };
    }
    // Report a `LabError` as an invalid experiment. For example, the experiment may use code that a browser can't run.
    if (error instanceof LabError) {
      return { kind: 'refused', issues: [{ path: '', message: error.message }] };
    }
    return { kind: 'broken', message: errorText(error) };
  }
}

function withDeliveries(text: string, deliveries: readonly Delivery[]): string {
  const value = deliveries.length === 0 ? undefined : deliveries;
  return setYamlValue(text, ['network', 'deliveries'], value);
}

async function playReply(
  config: ExperimentConfig,
  { text, fromStep }: Extract<WorkerRequest, { readonly kind: 'play' }>,
  control: AbortController,
): Promise<WorkerReply | undefined> {
  const { signal } = control;
  const timer = setTimeout(
    () =>
      control.abort(
        `the playground timed out after ${RUN_MS_MAX / 1000} s (use the command below instead)`,
      ),
    RUN_MS_MAX,
  );
  const seed = config.seed ?? PLAYGROUND_SEED;
  const run = await play(config, { seed, fromStep, signal });
  clearTimeout(timer);
  // Discard the result if a newer request has superseded this one.
  if (control !== current) return undefined;
  return {
    kind: 'played',
    warnings: [...(config.fromFiles?.warnings ?? []), ...settingNotes(config)],
    controls: controlsOf(config, run.records.filter(({ kind }) => kind === 'crash').length),
    scene: playSceneOf(config, run, setsForOneRun(parseYaml(text))),
    seeded: config.seed === undefined ? setYamlValue(text, ['seed'], seed) : text,
    graph: graphStageOf(config, seed, run),
  };
}
