/** What is checked and read between two scenarios. */

import { expect, it } from 'vitest';
import type { ScenarioContext } from '../../../../nemesis/scenarios/context.ts';
import { haveSameMembers, inspect } from '../../../../src/runner/execute/scenarios/after-scenario.ts';
import { directedLoad } from '../../../../src/runner/execute/scenarios/directed-load.ts';
import { ReadBack } from '../../../../src/runner/execute/scenarios/read-back.ts';
import { optionsOf } from '../../../../src/runner/execute/workload-options.ts';
import { versionProbe } from '../../../../src/core/roles.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { lift } from '../../../../src/workloads/generator/index.ts';
import type { Script } from '../../scripted-cluster.ts';
import { inRun, recordCall, scenarioPlan, withFaultControl } from '../../scripts.ts';
import { inTrial } from '../scripted-trial.ts';
import { SteadyLoad } from '../../../../src/runner/execute/clients/steady-load.ts';

it.each<[string, Script['status'], { isServed?: boolean; isLate?: boolean; isClaimed?: boolean }, boolean]>([
  ['agree', () => ({ members: ['n1', 'n2'] }), {}, true],
  ['differ', ({ node }) => ({ members: [node] }), {}, false],
  ['differ only at a node that has left', ({ node }) => ({ members: node === 'n3' ? [] : ['n1'] }), {}, true],
  ['differ while nobody leads', ({ node }) => ({ members: [node] }), { isServed: false }, true],
  ['differ at the deadline of the scenarios', ({ node }) => ({ members: [node] }), { isLate: true }, true],
  ['differ without a claim', ({ node }) => ({ members: [node] }), { isClaimed: false }, true],
])('before nodes join again, a run goes on unless its members differ: they %s', (_, status, situation, goesOn) => {
  const { isServed = true, isLate = false, isClaimed = true } = situation;
  const cluster = withFaultControl({ membershipOf: (node: string) => (node === 'n3' ? 'out' : 'member') });
  return inRun(
    { ...(status && { status }), cluster, fields: { claims: ['replicas-agree'], settlesWithinS: 1 } },
    async (run) => {
      const context = {
        view: run.watchers.replication.view,
        load: { untilServed: async (nodes: string[]) => isServed && nodes.join() === 'n1,n2' },
        wait: { sleep: (ms: number) => run.cluster.clock.sleep(ms), isOver: () => isLate },
        faults: { comparesMembers: () => isClaimed },
      };
      expect([await haveSameMembers(run, context as unknown as ScenarioContext), run.abort.signal.aborted]).toEqual([
        goesOn,
        !goesOn,
      ]);
    },
  );
});

type During = Parameters<ReadBack['readLatest']>[0];

/** The keys that `request` reads, in a run that has written k0 to k3, retired them, and written k4 and k5. */
const keysRead = (request: (reads: ReadBack, during: During, run: Run) => Promise<void>, script: Script = {}) =>
  inTrial({ nodes: ['n1', 'n2'], course: { scenarios: scenarioPlan([]) }, ...script }, 0, async ({ run, clients }) => {
    const reads = new ReadBack(run, new SteadyLoad(run, lift([]), 0), optionsOf(run, {}));
    for (const key of ['k0', 'k1', 'k2', 'k3']) recordCall(run, { key, process: 9 });
    reads.retireKeys();
    for (const key of ['k4', 'k5']) recordCall(run, { key, process: 9 });
    recordCall(run, { key: 'refused', process: 9, type: 'fail' });
    const from = run.history.length;
    await request(
      reads,
      async (areRead) => {
        while (!areRead()) await clients.sleep(10);
      },
      run,
    );
    return run.history
      .slice(from)
      .flatMap(({ type, key }) => (type === 'ok' ? key : []))
      .toSorted()
      .join(' ');
  });

it('after a crash the latest keys are read, unless their reads show all updates anyway', async () => {
  expect(await keysRead((reads, during) => reads.readLatest(during))).toBe('k0 k1 k2 k3 k4 k5');
  const showingAll = { workload: { reads: { showsAllUpdates: true, isRead: () => false, of: () => expect.fail() } } };
  expect(await keysRead((reads, during) => reads.readLatest(during), showingAll)).toBe('');
});

it('a phase reads the keys of earlier ones once for each node, and leaves half of them unread while versions are mixed', async () => {
  expect(await keysRead((reads, during) => reads.readRetired(false, during))).toBe('k0 k0 k1 k1 k2 k2 k3 k3');
  expect(await keysRead((reads, during) => reads.readRetired(true, during))).toBe('k0 k0 k2 k2');
  expect(await keysRead((reads, during) => reads.readAll(during))).toBe('k0 k1 k2 k3 k4 k5');
  const whileMixed = (reads: ReadBack, during: During, { feed, cluster }: Run) => {
    feed.onNodeEvent({ node: 'n1', kind: 'probe', name: versionProbe, detail: 'new', at: cluster.clock.now() });
    return reads.readAll(during);
  };
  expect(await keysRead(whileMixed, { fields: { upgrade: {} } })).toBe('k0 k2 k4 k5');
});

it.each<[string, object, boolean, number]>([
  ['healthy after a failover', {}, true, 1],
  ['in a run without failovers', {}, false, 0],
  ['in a scenario without optional steps', { hasOptionalSteps: false }, true, 0],
  ['on a bad disk', { disk: { node: null } }, true, 0],
])(
  'the nodes that a scenario has hit may restart once more, so that they read their files: %s',
  (_, changes, hasFailovers, restarts) =>
    inTrial({ course: { scenarios: scenarioPlan([]) } }, 0, async (parts) => {
      const removed: string[][] = [];
      const load = directedLoad(parts, parts.source);
      const takeOut = async (_kind: string, nodes: string[]) => {
        removed.push(nodes);
        return async () => undefined;
      };
      const context = {
        view: parts.run.watchers.replication.view,
        load,
        wait: { sleep: parts.clients.sleep, until: async (holds: () => boolean) => holds(), electionMs: () => 0 },
        faults: { allows: (kind: string) => kind === 'kill', mayUpgrade: () => false, takeOut },
        random: parts.prng,
        hasOptionalSteps: true,
        affected: new Set(['n2']),
        untilListens: async () => undefined,
        ...changes,
      };
      expect(await inspect({ ...parts, load }, context as unknown as ScenarioContext, hasFailovers)).toBe('healthy');
      expect(removed).toEqual(Array.from({ length: restarts }, () => ['n2']));
    }),
);
