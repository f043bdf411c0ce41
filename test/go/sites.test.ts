/** Trials at the sites of a stripped Go program. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { siteHoldsIn } from '../../nemesis/target/troubles.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { run } from '../runner/races/runs.ts';
import { planOfProfile } from '../search/fuzz/plans.ts';
import { canSimulate } from '../sim/linux/compile.ts';
import { inRepository, withGo } from './go.ts';

const system = inRepository('test/go/programs/checkpoint.clew.ts');
const source = readFileSync(inRepository('test/go/programs/checkpoint/main.go'), 'utf8').split('\n');
const lineOf = (code: string): string => `checkpoint/main.go:${source.findIndex((line) => line.includes(code)) + 1}`;

withGo('sites of a program that starts with "go run"', () => {
  it.runIf(canSimulate)('show a bug that needs a stall between two statements, and then a kill', async () => {
    let outcome = await run(await planOfProfile('sites', { system }));
    for (let seed = 2; seed < 10 && outcome.failures.length === 0; seed++)
      outcome = await run(await planOfProfile('sites', { system }, seed));
    expect(outcome.failures).toMatchObject([{ kind: 'duplicate' }]);
    const at = `${lineOf('func advance')} < ${lineOf('The gap')}`;
    expect(siteHoldsIn(outcome.injected())).toContainEqual(
      expect.objectContaining({ site: 'entry of main.advance', at }),
    );
    expect((await run(outcome.listed())).failures).toEqual(outcome.failures);
  });

  it.runIf(canSimulate)('have the program’s own line for a call that was inlined', async () => {
    const hold = { kind: 'hold', node: 'n1', site: 'rename next in main.checkpoint', stops: 'node' };
    const operations = [10, 500].map((atMs) => ({ atMs, thread: 0, f: 'generate', value: null }));
    const course = { kind: 'listed', operations, faults: [{ ...hold, atMs: 0, untilMs: 400 }], healMs: [] };
    const plan = planFrom({ ...(await planOfProfile('sites', { system })), progress: null, course }, 'the plan');
    expect((await run(plan)).injected()).toMatchObject([{ at: lineOf('os.Rename') }]);
  });
});
