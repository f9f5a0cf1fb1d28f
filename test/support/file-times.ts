/** Appends each test file's elapsed seconds, including its hooks, to the file that `TEST_TIMES` names. */
import { appendFileSync } from 'node:fs';
import type { Context } from 'mocha';

const log = process.env['TEST_TIMES'];
const times = new Map<string, number>();
let lastMs = 0;

export const mochaHooks = log && {
  beforeAll() {
    times.clear();
    lastMs = performance.now();
  },
  afterEach(this: Context) {
    const file = (this.currentTest?.file ?? '').replace(/.*\/dist\/(.*)\.js$/, '$1.ts');
    times.set(file, (times.get(file) ?? 0) + performance.now() - lastMs);
    lastMs = performance.now();
  },
  afterAll() {
    for (const [file, ms] of times) appendFileSync(log, `${Math.round(ms / 1000)} s\t${file}\n`);
  },
};
