import { describe, expect, it } from 'vitest';
import type { Seen } from '../../../src/search/explore/bounds.ts';
import { deviations } from '../../../src/search/explore/deviations.ts';
import { everyOrder } from '../../../src/search/explore/every-order.ts';
import { compareMerged } from '../../../src/search/explore/identity.ts';
import { checkExplorable, spaceOf } from '../../../src/search/explore/prepare.ts';
import { requestsOf } from '../../../src/search/explore/requests.ts';
import { firstBroken, Run } from '../../../src/search/explore/run.ts';
import { shrink } from '../../../src/search/explore/shrink.ts';
import type { Finding, Space } from '../../../src/search/explore/space.ts';
import { answered, settled } from '../../../src/search/explore/start.ts';
import { stuckStates } from '../../../src/search/explore/stuck.ts';
import { randomWalks } from '../../../src/search/explore/walks.ts';
import { scenario, ScenarioError } from '../../../src/public/scenario.ts';
import { loadSystemAndWorkload } from '../../../src/runner/resolve/extensions.ts';
import type { Invariant, System } from '../../../src/definitions/protocol.ts';
import { system as sharded } from './sharded.ts';

const nodes = ['n1', 'n2', 'n3'];
const unbounded = { crashes: Infinity, timers: Infinity, slowSyncs: 1 };

async function explored(name: string, mutant: string | null, requests: number, more: Partial<System> = {}) {
  const underTest = await loadSystemAndWorkload({ system: name, mutant, workload: null });
  const { module, workload } = underTest;
  const { systemKind: _, ...system } = { ...underTest.system, ...more };
  const space = await spaceOf({
    system: system as System,
    module,
    mutant,
    settings: {},
    nodes,
    requests: (await requestsOf(workload, nodes, requests)).requests,
    checkers: workload.checkers(1000),
  });
  return { space, system: system as System };
}

function until(search: Iterable<Seen>, bound: number): Seen {
  for (const seen of search) if (seen.finding !== null || (seen.isWhole && seen.bound === bound)) return seen;
  throw new Error('it ended before that');
}

/** What is found must happen in the simulator, too, also when it is made short. */
async function confirmed(space: Space, system: System, mutant: string, finding: Finding | null) {
  if (finding === null) throw new Error('nothing was found');
  const shortest = [...shrink(space, finding)].at(-1)?.events ?? [];
  expect(firstBroken(space, shortest)?.events).toEqual(shortest);
  for (const place of shortest.keys()) expect(firstBroken(space, shortest.toSpliced(place, 1))).toBeNull();
  const steps = space.steps(shortest);
  await expect(scenario({ system, nodes: 3, mutant, still: true }, (t) => t.follow(steps))).rejects.toThrow(
    ScenarioError,
  );
}

describe('paxos', () => {
  it('is correct with any two deviations, and merged states behave the same', { tags: ['long'] }, async () => {
    const { space } = await explored('paxos', null, 2);
    expect(until(deviations(space, unbounded), 2)).toMatchObject({ finding: null, bound: 2 });
    const { compared, difference } = compareMerged(space.table, 300);
    expect(difference).toBeNull();
    expect(compared).toBeGreaterThan(300);
  });

  it.each([
    ['own-value', deviations, 3],
    ['shared-ballots', everyOrder, 8],
  ] as const)('has its mutant %s found', async (mutant, search, bound) => {
    const { space, system } = await explored('paxos', mutant, 2);
    await confirmed(
      space,
      system,
      mutant,
      until(search(space, { crashes: 0, timers: 0, slowSyncs: 0 }), bound).finding,
    );
  });
});

it('invariants observe a request before its response', async () => {
  let answers = 0;
  const invariant: Invariant = {
    name: 'asked',
    promise: 'nobody answers what nobody has asked',
    watch() {
      const asked = new Set<object>();
      return {
        onRequest: (_node, request) => void asked.add(request),
        onReply(_node, request) {
          answers++;
          return asked.has(request) ? null : 'it was not asked';
        },
      };
    },
  };
  const { space } = await explored('paxos', null, 1, { invariants: [invariant] });
  expect(until(deviations(space, unbounded), 1).finding).toBeNull();
  expect(answers).toBeGreaterThan(0);
});

it(
  'Raft elects one leader per term with any two deviations, unless nodes forget their votes',
  { tags: ['long'] },
  async () => {
    const { space } = await explored('raft', null, 0);
    expect(until(deviations(space, unbounded), 2)).toMatchObject({ finding: null, bound: 2 });
    expect(compareMerged(space.table, 100).difference).toBeNull();
    const forgetful = await explored('raft', 'forget-vote', 0);
    await confirmed(
      forgetful.space,
      forgetful.system,
      'forget-vote',
      until(deviations(forgetful.space, unbounded), 2).finding,
    );
  },
);

it('random walks also find the bugs in Paxos', async () => {
  const { space, system } = await explored('paxos', 'own-value', 3);
  const found = [...randomWalks(space, unbounded, new Run(space))].at(-1);
  await confirmed(space, system, 'own-value', found?.finding ?? null);
  // A walk may go on past a broken invariant, until another check fails.
  const later = found?.finding && { ...found.finding, check: 'crashes' };
  await confirmed(space, system, 'own-value', later ?? null);
});

it(
  'Raft elects a leader before the search, and serves clients from every state unless no node can be elected',
  { tags: ['long', 'exhaustive'] },
  async () => {
    const stuckAfterOne = async (mutant: string | null) => {
      const { space } = await explored('raft', mutant, 2);
      expect(answered(space, new Run(space))).toBe(0);
      const start = settled(space, 1500);
      expect(answered(space, start)).toBe(2);
      const seen = until(deviations(space, unbounded, start), 1);
      expect(seen.finding).toBeNull();
      return [...stuckStates(space, seen.reached)].at(-1);
    };
    expect(await stuckAfterOne(null)).toMatchObject({ suspicion: null });
    expect((await stuckAfterOne('strictly-up-to-date'))?.suspicion).not.toBeNull();
  },
);

it('a system is not stuck if each request has a node that serves it', async () => {
  const module = `${import.meta.dirname}/sharded.ts`;
  const requests = ['n2', 'n3', 'n1'].map((key) => ({ f: 'read', key }));
  const space = await spaceOf({ system: sharded, module, mutant: null, settings: {}, nodes, requests, checkers: [] });
  const { reached } = until(deviations(space, unbounded), 0);
  expect([...stuckStates(space, reached)].at(-1)).toMatchObject({ suspicion: null });
});

it('a system that assumes bounded clock drift is rejected', async () => {
  const { system } = await loadSystemAndWorkload({ system: 'quorum-lock', mutant: null, workload: null });
  expect(() => checkExplorable(system as System, 3)).toThrow('assumes bounded clock drift');
});
