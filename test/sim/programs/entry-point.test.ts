import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { clewAlone } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('entry-point');
const root = new URL('../../../', import.meta.url).href;

/** A module for `--import`, which appends the URL of each later module to `file`. */
const recorder = (file: string): string =>
  `data:text/javascript,${encodeURIComponent(`
    import { openSync, writeSync } from 'node:fs';
    import { registerHooks } from 'node:module';
    const log = openSync(${JSON.stringify(file)}, 'a');
    registerHooks({
      load(url, context, next) {
        writeSync(log, url + ' ');
        return next(url, context);
      },
    });
  `)}`;

// Real clusters differ only by code in src/cluster, which lint keeps from the simulator.
it('a test of Raft loads no code for simulated programs', { tags: ['long'] }, async () => {
  const file = join(folder, 'modules.txt');
  const words = [...'test raft --cluster sim --seed 1 --time-limit 8 --store'.split(' '), join(folder, 'store')];
  const { code, stdout, stderr } = await clewAlone(words, { NODE_OPTIONS: `--import=${recorder(file)}` });
  expect(code, stdout + stderr).toBe(0);

  const loaded = readFileSync(file, 'utf8').replaceAll(root, '').split(' ');
  expect(loaded).toContain('src/sim/engine/cluster.ts');
  expect(loaded.filter((path) => /^src\/sim\/(?!engine\/|reexecution\/)[^/]+\//.test(path))).toEqual([]);
});
