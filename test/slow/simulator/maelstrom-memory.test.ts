import { expect, it } from 'vitest';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../src/search/fuzz/execute/work.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { inRepository, withGo } from '../../go/go.ts';
import { tell } from '../print.ts';
import { heldMb } from './held.ts';

/** A message that a cut holds up, and a node that is killed while it waits for an answer. */
const course: RunPlan['course'] = {
  kind: 'listed',
  operations: [
    { atMs: 20, thread: 0, f: 'broadcast', key: 'all', value: 1 },
    { atMs: 900, thread: 1, f: 'read', key: 'all', value: null },
  ],
  faults: [
    { kind: 'partition', edges: [['n1', 'n2']], atMs: 10, untilMs: 600 },
    { kind: 'kill', node: 'n1', atMs: 300, untilMs: 400 },
  ],
  healMs: [700],
};

async function staysFlat(node: string): Promise<void> {
  const bin = inRepository(`examples/maelstrom/${node}`);
  const { requested } = await resolveFuzz({ system: 'maelstrom', workload: 'broadcast', nodes: 2, settings: { bin } });
  const draw = await drawFor(requested);
  const at = new Map<number, number>();
  const resident = new Map<number, number>();
  let answered = 0;
  for (let seed = 1; seed <= 1000; seed++) {
    const plan = { ...draw(seed), progress: null, course };
    const { history } = await simulate(plan, await systemUnderTestOf(plan));
    answered += history.filter(({ type }) => type === 'ok').length;
    if (seed % 250 !== 0) continue;
    at.set(seed, heldMb());
    resident.set(seed, process.memoryUsage.rss() / 2 ** 20);
  }
  tell('MB after so many runs', Object.fromEntries(at));
  tell('MB resident', Object.fromEntries(resident));
  expect(answered).toBeGreaterThan(1500);
  // One process that stays would be more.
  expect((at.get(1000) ?? Infinity) - (at.get(500) ?? 0)).toBeLessThan(2);
  // WebAssembly's memory is outside of the heap: 500 runs have 1,500 processes of several MB each.
  expect((resident.get(1000) ?? Infinity) - (resident.get(500) ?? 0)).toBeLessThan(200);
}

const timeout = 3_600_000;
it('memory is flat over 1,000 runs of nodes for Node.js in one process', { timeout }, () => staysFlat('broadcast.ts'));
withGo('WebAssembly', () => {
  it('gives its memory back over 1,000 runs in one process', { timeout }, () => staysFlat('go'));
});
