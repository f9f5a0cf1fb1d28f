/** `master`: runs only the master of an experiment whose nodes are started by hand. */
import { readSecret } from '../lab/launch/secret.ts';
import { tcpEngine } from '../lab/tcp-engine.ts';
import { assertPlannable } from '../lab/run.ts';
import { RunFolder } from '../lab/run-folder.ts';
import { withExitCode } from './command.ts';
import { isHelpOrVersion, createParser } from './parser.ts';
import { runAndReport } from './run-and-report.ts';
import {
  loadSingleExperiment,
  withExperimentOptions,
  withOutputOptions,
} from './experiment-options.ts';
import { EXIT } from './exit-codes.ts';
import { commandText } from './invocation.ts';
import { demandFixedPort, demandTcp, withSecretOption } from './manual-start.ts';

export function main(argv: readonly string[]): Promise<number> {
  const script = commandText('master');
  return withExitCode(script, async () => {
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
    assertPlannable(config);
    const secret = readSecret(args.secretFile, args.config);
    const folder = RunFolder.create(args.out, config.name, { source: args.config });
    const engine = tcpEngine({ start: { by: 'hand' }, secret });
    return runAndReport({ ...args, config, folder, engine });
  });
}
