/** `async-binary`: inputs are 0 or 1, and a round ends by votes. */
import { judgeEchoes } from '../checks/echoes.ts';
import { listedInputs } from '../numbers.ts';
import { inputsOf } from '../schema.ts';
import { PLAIN, type ModelSupport } from './model.ts';

export const asyncBinarySupport: ModelSupport = {
  ...PLAIN,
  isBinary: true,
  judgeGathered: judgeEchoes,
  rules: [
    {
      doc: 'The inputs of `async-binary` are 0 or 1.',
      reads: ['nodes'],
      check(experiment, refuse) {
        const demand = `${experiment.agreement.model} agrees on 0 or 1`;
        if ('uniform' in inputsOf(experiment))
          refuse('nodes.inputs', `${demand}; give a list of them`);
        for (const [input, path] of listedInputs(experiment)) {
          if (Number(input) !== 0 && Number(input) !== 1) refuse(path, demand);
        }
      },
    },
  ],
};
