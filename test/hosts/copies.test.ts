import { expect } from 'chai';
import { describe } from 'mocha';
import { expectMentions } from '../support/facts.ts';
import {
  EXAMPLES,
  WORKERS,
  distributeScripts,
  fromScripts,
  overSsh,
} from '../support/hosts/runs.ts';
import { onHosts, type TestBed } from '../support/hosts/test-bed.ts';

const EXPERIMENT = `maximum.yaml --seed 1 --set nodes.count=3 --set 'protocol.program=[./python3, ./maximum.py, ./site.toml]'`;

/** Gives every host the same code, along with its own data and its own wrapper for Python. */
async function install(bed: TestBed) {
  for (const host of ['alpha', ...WORKERS] as const) {
    const wrapper = `printf '#!/bin/sh\\n# ${host}\\nexec python3 "$@"' > python3; chmod +x python3`;
    await bed
      .on(
        host,
        `cp ${EXAMPLES}/protocol/maximum.* .; touch helper.py; hostname > site.toml; ${wrapper}`,
      )
      .exits();
  }
  return distributeScripts(bed, EXPERIMENT);
}

for (const [how, start] of [
  ['over SSH', (bed: TestBed) => overSsh(bed, EXPERIMENT)],
  ['from launch scripts', fromScripts],
] as const) {
  describe(`a Python program that runs ${how}`, () => {
    onHosts('passes if only data, interpreters, and line endings differ', async (bed) => {
      await install(bed);
      await bed.on('beta', String.raw`sed -i 's/$/\r/' maximum.py; rm helper.py`).exits();
      expect(await start(bed).exits()).not.to.match(/Warning.*(\.py|\.toml|python3)/);
    });

    onHosts("doesn't start if some hosts have an old copy", async (bed) => {
      await install(bed);
      await bed
        .on(
          'alpha',
          `sed -i 's/"value"] > node/"value"] < node/' maximum.py; scp -q maximum.py beta:`,
        )
        .exits();
      const output = await start(bed).exits(2);
      expect(output).to.match(/\/home\/lab\/maximum\.py on delta\W+(and )?gamma/);
      expect(output)
        .to.include("The run didn't start")
        .and.not.to.match(/starting the run|forMs/);
    });

    onHosts("doesn't start if a host has an old copy of an import", async (bed) => {
      await install(bed);
      for (const host of ['alpha', ...WORKERS] as const)
        await bed.on(host, "sed -i 's/^import json,/import helper, json,/' maximum.py").exits();
      await bed.on('gamma', 'echo QUORUM = 1 > helper.py').exits();
      expect(await start(bed).exits(2)).to.match(/helper\.py on gamma differs/);
    });

    onHosts('gets a warning if a file next to it differs', async (bed) => {
      await install(bed);
      await bed.on('gamma', 'echo QUORUM = 1 > helper.py').exits();
      expect(await start(bed).exits()).to.match(/^PASS[^]*Warning.*helper\.py.*gamma/m);
    });

    onHosts('is reported by the master if a host lacks it', async (bed) => {
      expectMentions(await install(bed), '/home/lab/maximum.py');
      await bed.on('gamma', 'rm maximum.py').exits();
      expect(await start(bed).exits(2)).to.match(/gamma.*maximum\.py/);
    });
  });
}
