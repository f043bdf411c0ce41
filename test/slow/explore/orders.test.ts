import { expect, it } from 'vitest';
import { runSearch } from '../../../src/search/explore/run-search.ts';
import { spaceOf } from '../../../src/search/explore/prepare.ts';
import { requestsOf } from '../../../src/search/explore/requests.ts';
import { loadSystemAndWorkload } from '../../../src/runner/resolve/extensions.ts';
import type { System } from '../../../src/definitions/protocol.ts';
import { tell } from '../print.ts';

/** Up to three things that go otherwise. */
async function threeDeviations(name: string, mutant: string | null, requests: number, judged: 'all' | 'clients') {
  const { system, module, workload } = await loadSystemAndWorkload({ system: name, mutant, workload: null });
  const nodes = ['n1', 'n2', 'n3'];
  const space = await spaceOf({
    system: { ...(system as System), ...(judged === 'all' ? {} : { invariants: [] }) },
    module,
    mutant,
    settings: {},
    nodes,
    requests: (await requestsOf(workload, nodes, requests)).requests,
    checkers: workload.checkers(1000),
  });
  const began = process.threadCpuUsage();
  return runSearch(
    space,
    { crashes: Infinity, timers: Infinity, slowSyncs: 1 },
    {
      afterMs: 0,
      unit: 'deviation',
      boundMax: 3,
      budgetMs: 600_000,
      signal: new AbortController().signal,
      onBound({ bound, states }) {
        const { user, system: kernel } = process.threadCpuUsage(began);
        const seconds = (user + kernel) / 1e6;
        tell(`${name} ${mutant ?? ''}`, { bound, states, seconds });
      },
      onProgress: () => undefined,
    },
  );
}

it('paxos tells clients one value, whatever three things go otherwise', async () => {
  const { finding, exhausted } = await threeDeviations('paxos', null, 3, 'clients');
  expect(finding).toBeNull();
  expect(exhausted?.bound).toBe(3);
});

it.each(['ballots-again', 'ballot-not-durable'])('paxos with %s tells clients two', async (mutant) => {
  const { finding } = await threeDeviations('paxos', mutant, 3, 'clients');
  expect(finding?.why).toMatch(/was told that/);
});

it("Raft's elections keep all invariants, whatever three things go otherwise", async () => {
  const { finding, exhausted } = await threeDeviations('raft', null, 0, 'all');
  expect(finding).toBeNull();
  expect(exhausted?.bound).toBe(3);
});
