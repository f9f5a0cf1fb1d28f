/** In `async-binary`, inputs are 0 or 1, and a round ends when a node has enough votes. */
import { auditEchoes } from '../checks/echoes.ts';
import { listedInputs } from '../numbers.ts';
import { inputsOf } from '../schema.ts';
import { PLAIN, type ModelSupport } from './model.ts';
import { isGenerated } from '../../../experiment/schema/nodes.ts';

export const asyncBinarySupport: ModelSupport = {
  ...PLAIN,
  isBinary: true,
  judgeGathered: auditEchoes,
  rules: [
    {
      doc: '`async-binary` requires every input to be 0 or 1.',
      reads: ['nodes'],
      check(experiment, refuse) {
        const demand = `${experiment.agreement.model} requires every input to be 0 or 1.`;
        if (isGenerated(inputsOf(experiment)))
          refuse('nodes.inputs', `${demand} List the inputs explicitly.`);
        for (const [input, path] of listedInputs(experiment)) {
          if (Number(input) !== 0 && Number(input) !== 1) refuse(path, demand);
        }
      },
    },
  ],
};
