/** Trials at the sites of a stripped Go program. */

import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { siteHoldsIn } from '../../nemesis/target/primitive-faults.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { clew } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { run } from '../runner/check/races/runs.ts';
import { planOfProfile } from '../search/fuzz/plans.ts';
import { canSimulate } from '../sim/linux/compile.ts';
import { inRepository, withGo } from './go.ts';
import { searchSeeds, hasFailed } from '../seeds.ts';

const folder = temporaryFolder('go-sites');
const system = inRepository('test/go/programs/checkpoint.clew.ts');
const source = readFileSync(inRepository('test/go/programs/checkpoint/main.go'), 'utf8').split('\n');
const lineOf = (code: string): string => `checkpoint/main.go:${source.findIndex((line) => line.includes(code)) + 1}`;

withGo('sites of a program that starts with "go run"', () => {
  it.runIf(canSimulate)('show a bug that needs a stall between two statements, and then a kill', async () => {
    const outcome = await searchSeeds(
      { count: 20 },
      async (seed) => run(await planOfProfile('sites', { system }, seed)),
      hasFailed,
    );
    expect(outcome.failures).toMatchObject([{ kind: 'duplicate' }]);
    const at = `${lineOf('func advance')} < ${lineOf('The gap')}`;
    expect(siteHoldsIn(outcome.injected())).toContainEqual(
      expect.objectContaining({ site: 'entry of main.advance', at }),
    );
    expect((await run(outcome.listed())).failures).toEqual(outcome.failures);
  });

  it.runIf(canSimulate)(
    'are tried on a single node, whose other runs use WebAssembly',
    { tags: ['exhaustive'] },
    async () => {
      // New flags, so that neither build is in the cache.
      const definition = join(folder, 'single.clew.mjs');
      const command = ['go', 'run', `-ldflags=-buildid=${randomUUID()}`, './checkpoint', '1', '127.0.0.1'];
      writeFileSync(
        definition,
        `import { system as cluster } from ${JSON.stringify(system)};
      const program = ${JSON.stringify({ command, cwd: dirname(system) })};
      export const system = { ...cluster, sizes: [1], run: (node) => ({ ...cluster.run(node), ...program }) };`,
      );
      const { stdout } = await clew([
        'fuzz',
        definition,
        ...'--seeds 1..2 --policy {"opening":["mixed","sites"]} --jobs 1 --no-shrink --verbose --store'.split(' '),
        folder,
      ]);
      expect(stdout).toMatch(/sites: tried [1-9]/);
      expect(stdout).not.toContain('the run broke');
    },
  );

  it.runIf(canSimulate)('have the program’s own line for a call that was inlined', async () => {
    const hold = { kind: 'hold', node: 'n1', site: 'rename next in main.checkpoint', stops: 'node' };
    const operations = [10, 500].map((atMs) => ({ atMs, thread: 0, f: 'generate', value: null }));
    const course = { kind: 'listed', operations, faults: [{ ...hold, atMs: 0, untilMs: 400 }], healMs: [] };
    const plan = planFrom({ ...(await planOfProfile('sites', { system })), progress: null, course }, 'the plan');
    expect((await run(plan)).injected()).toMatchObject([{ at: lineOf('os.Rename') }]);
  });
});
