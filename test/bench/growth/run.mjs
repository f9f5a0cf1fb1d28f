// usage: run.mjs step|inject SIZE
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { run } from 'murmuration/lab';

const size = Number(process.argv[3]);
const file = fileURLToPath(new URL('burst.mjs', import.meta.url));
const out = mkdtempSync(join(tmpdir(), 'murmuration-bench-'));

async function during({ inject, sleep }) {
  for (let i = 0; i < size; i++) {
    const heal = await inject({ fault: 'loss', share: 0.1, nodes: ['n2'] });
    await sleep(20);
    await heal();
  }
}

const isStep = process.argv[2] === 'step';
const protocol = { file, settings: { count: isStep ? size : 1 }, settleMs: 100 };
await run(
  { experiment: 'protocol', nodes: { count: 3 }, protocol },
  { engine: 'sim', seed: 1, ...(isStep ? { out } : { during }) },
);
rmSync(out, { recursive: true });
