// @module-tag long

import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { runTwice, type Twice } from '../../../src/search/fuzz/execute/determinism.ts';
import { drawFor } from '../../../src/search/fuzz/execute/work.ts';
import { watchLeaks, type Leak } from '../../../src/sim/os/isolation/leaks.ts';
import { sharedCount } from '../../../src/sim/os/isolation/shared.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulated } from './programs.ts';

async function twice(module: string): Promise<Twice> {
  const system = fileURLToPath(new URL(module, import.meta.url));
  const { requested } = await resolveFuzz({ system, faults: ['none'] });
  const plan = (await drawFor(requested))(1);
  return runTwice(plan, await systemUnderTestOf(plan));
}

test('a service that uses the real machine is reported with the source location and the first diverging event', async () => {
  const { divergence, leaks } = await twice('./leaky/leaky.clew.ts');
  expect(leaks).toMatchObject([{ what: 'KEYPAIRGENREQUEST', host: 'n1' }]);
  expect(leaks[0]?.stack[0]).toMatch(/^makeKey \(file:.*leaky\/server\.mjs:6:\d+\)$/);
  expect(divergence?.before).toHaveLength(5);
  // The key has arrived at a client.
  expect(divergence?.first).toMatch(/ ms {2}clients, process \d+: data \(one content\)$/);
  expect(divergence?.second).toMatch(/ ms {2}clients, process \d+: data \(another content\)$/);
});

test.each(['tls', 'http2', 'children', 'threads', 'watch'])('%s does not use the real machine', async (name) => {
  const program = fileURLToPath(new URL(`./programs/${name}.mjs`, import.meta.url));
  const leaks: Leak[] = [];
  const stop = watchLeaks((leak) => void leaks.push(leak));
  const first = await simulated(program).finally(stop);
  expect(leaks).toEqual([]);
  expect(await simulated(program)).toEqual(first);
});

test('the modules of one run are not kept for later ones', async () => {
  const program = fileURLToPath(new URL('./leaky/modules.cjs', import.meta.url));
  expect(await simulated(program)).toMatchObject({ how: 'code 0' });
  const before = sharedCount();
  await simulated(program);
  expect(sharedCount()).toBe(before);
});

test('a service without leaks gives the same run twice', async () => {
  expect(await twice('../os/store/store.clew.ts')).toEqual({ divergence: null, leaks: [] });
});
