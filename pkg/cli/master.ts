/** `master`: runs only the master of an experiment whose nodes are started by hand. */
import { readSecret } from '../lab/launch/secret.ts';
import { tcpEngine } from '../lab/tcp-engine.ts';
import { RunFolder } from '../lab/run-folder.ts';
import { defineCommand } from './command.ts';
import { isHelpOrVersion, createParser } from './parser.ts';
import { runAndReport } from './run-and-report.ts';
import {
  loadSingleExperiment,
  withExperimentOptions,
  withOutputOptions,
  warnIfUnencrypted,
} from './experiment-options.ts';
import { EXIT } from './exit-codes.ts';
import { commandText } from './invocation.ts';
import { demandFixedPort, demandTcp, withSecretOption, demandNoSignals } from './manual-start.ts';
import { errorText } from '../core/errors.ts';

export const main = defineCommand('master', async (argv, script) => {
  const args = await withSecretOption(
    withOutputOptions(withExperimentOptions(createParser(argv, script))),
  )
    .usage(
      '$0 --config config.yaml\n\nWaits for the nodes of an experiment, runs it with them, ' +
        'and checks whether the outcome is what theory guarantees.\nStart the nodes with: ' +
        `${commandText('node')} --config config.yaml --id n1`,
    )
    .parseAsync();
  if (isHelpOrVersion(args)) return EXIT.pass;
  const config = loadSingleExperiment(args);
  demandTcp(config, args.config);
  demandFixedPort(config, args.config);
  demandNoSignals(config, args.config);
  warnIfUnencrypted(config);
  const secret = readSecret(args.secretFile, args.config);
  // A master that finds its port taken must not take `runs/latest` from the one that has it.
  const folder = RunFolder.create(args.out, config.name, {
    source: args.config,
    isLatest: false,
  });
  const onListening = (): void => {
    try {
      if (args.out === undefined) folder.markLatest();
    } catch (error) {
      process.stderr.write(`${errorText(error)}\n`);
    }
  };
  const engine = tcpEngine({ start: { by: 'hand' }, secret, onListening });
  return runAndReport({ ...args, config, folder, engine });
});
