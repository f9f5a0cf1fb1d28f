/** The entry point for the sandboxed process in `isolated.ts`. It handles one query about a run folder. */
import { errorCode, errorText } from '../../core/errors.ts';
import type { IsolatedResponse, IsolatedQuery } from './isolated.ts';
import { metricsInProcess, recheckInProcess, pageInProcess } from './recheck-in-process.ts';
import { StoredRun } from './stored-run.ts';

const ANSWERS: Readonly<Record<IsolatedQuery, (run: StoredRun) => unknown>> = {
  judge: recheckInProcess,
  page: pageInProcess,
  figures: metricsInProcess,
};

function answerTo(query: string | undefined, folder = ''): IsolatedResponse {
  const answer = Object.entries(ANSWERS).find(([name]) => name === query)?.[1];
  try {
    return { value: answer?.(StoredRun.open(folder)) };
  } catch (error) {
    return { error: { code: errorCode(error), message: errorText(error) } };
  }
}

// Node.js permissions don't cover every built-in module. Remove the module loaders in case user code reaches `process`.
for (const name of ['getBuiltinModule', 'binding', '_linkedBinding', 'dlopen', 'mainModule'])
  Reflect.deleteProperty(process, name);

const [, , query, folder] = process.argv;
process.stdout.write(JSON.stringify(answerTo(query, folder)));
