/** The entry point for the sandboxed process in `isolated.ts`. It handles one query about a run folder. */
import { errorCode, errorText } from '../../core/errors.ts';
import type { IsolatedAnswer, IsolatedQuery } from './isolated.ts';
import { figuresHere, judgeHere, pageHere } from './judge-here.ts';
import { StoredRun } from './stored-run.ts';

const ANSWERS: Readonly<Record<IsolatedQuery, (run: StoredRun) => unknown>> = {
  judge: judgeHere,
  page: pageHere,
  figures: figuresHere,
};

function answerTo(query: string | undefined, folder = ''): IsolatedAnswer {
  const answer = Object.entries(ANSWERS).find(([name]) => name === query)?.[1];
  try {
    return { value: answer?.(StoredRun.open(folder)) };
  } catch (error) {
    return { error: { code: errorCode(error), message: errorText(error) } };
  }
}

// Node.js permissions don't cover every built-in module, so make sure code that reaches `process` can't load any.
for (const name of ['getBuiltinModule', 'binding', '_linkedBinding', 'dlopen', 'mainModule'])
  Reflect.deleteProperty(process, name);

const [, , query, folder] = process.argv;
process.stdout.write(JSON.stringify(answerTo(query, folder)));
