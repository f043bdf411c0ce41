import { expect, it } from 'vitest';
import { callsOfWinner } from '../../nemesis/scenarios/elections.ts';
import { weightOfActivity } from '../../nemesis/scenarios/interruptions.ts';
import type { ScenarioContext } from '../../nemesis/scenarios/context.ts';
import type { Site } from '../../src/cluster/sites.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { withScenarioChanges } from '../../src/store/plan.ts';

it.each([
  ['after a vote', 3, 'a sync, a message, b sync, b message, a write, a sync', 5],
  ['not after a pre-vote', 3, 'a message, b message, a sync, a message, a sync', -1],
  ['not before a majority has voted', 5, 'a sync, a message, b sync, b message, a sync, c sync, c message, a sync', 7],
  ['not at a voter', 3, 'a sync, a message, b sync, b message, b sync', -1],
])('system calls show the winner of an election %s', (_title, nodes, calls, first) => {
  const matches = callsOfWinner(nodes);
  const found = calls.split(', ').findIndex((call) => {
    const [node = '', kind] = call.split(' ');
    return matches(node, { kind, name: call } as Site, 0);
  });
  expect(found).toBe(first);
});

it.each([
  ['election/nodeLoss', true],
  ['election/leaderLoss', false],
  ['election/partition', false],
  ['catchUp/nodeLoss', false],
])('with only kills, the empty cell %s makes elections more likely: %s', (pair, isPreferred) => {
  const faults = { allows: (kind: string) => kind === 'kill', commands: () => [] };
  const context = { emptyPairs: [pair], faults, load: { kind: 'directed' }, sites: null } as unknown as ScenarioContext;
  expect(weightOfActivity(context, 'election') > 1).toBe(isPreferred);
});

it.each([
  ['interruptedElection', 'election'],
  ['interruptedNewLeader', 'newLeader'],
  ['interruptedCatchUp', 'catchUp'],
  ['interruptedRecovery', 'recovery'],
  ['interruptedMemberChange', 'membership'],
])('%s alone fills cells of the row %s, and Raft survives it', { tags: ['long'] }, async (name, row) => {
  const policy = { opening: Array<string>(20).fill('interruptions') };
  const draw = await drawFor((await resolveFuzz({ system: 'raft', policy })).requested);
  const seen = new Set<string>();
  for (let seed = 1; seed <= policy.opening.length && seen.size < 2; seed++) {
    const plan = withScenarioChanges(draw(seed), { first: [], random: [name] });
    const { failures, pairs } = await simulate(plan, await systemUnderTestOf(plan), { countsPairs: true });
    expect(failures).toEqual([]);
    for (const pair of pairs?.seen ?? []) if (pair.startsWith(row)) seen.add(pair);
  }
  expect(seen.size).toBeGreaterThanOrEqual(2);
});
