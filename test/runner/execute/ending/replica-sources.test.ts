/** How the nodes of a run are compared, and which of them. */

import { describe, expect, it } from 'vitest';
import {
  checkReplicas,
  statusAgreement,
  stoppedNodes,
} from '../../../../src/runner/execute/ending/compare-replicas.ts';
import { lastMembers, replicaSources } from '../../../../src/runner/execute/ending/replica-sources.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { markAsUsers } from '../../../../src/workloads/declared.ts';
import { defineWorkload, update } from '../../../../src/workloads/definition.ts';
import { workloadFrom } from '../../../../src/workloads/from-definition.ts';
import type { Json } from '../../../../src/definitions/protocol.ts';
import type { Script } from '../../scripted-cluster.ts';
import { inRun, recordCall, withFaultControl } from '../../scripts.ts';

const claimed = { claims: ['replicas-agree'], settlesWithinS: 1 };

/** Calls `work` after a write, a read and the first statuses. */
const afterCalls = <Result>(script: Script, work: (run: Run) => Promise<Result> | Result, update = 'write') =>
  inRun({ ...script, fields: { ...claimed, ...script.fields } }, async (run) => {
    recordCall(run, { f: update });
    recordCall(run, { f: 'read' });
    await run.cluster.clock.sleep(1);
    return work(run);
  });
const compare = async (script: Script, before: (run: Run) => unknown = () => undefined) => {
  const { valid, reason, summary, warning, checks } = await afterCalls(script, async (run) => {
    await before(run);
    return checkReplicas(run);
  });
  return { valid, text: reason ?? summary, warning, parts: checks?.map(({ name }) => name) };
};
const differing: Script = { digest: ({ node }) => node === 'n3' };

describe('the comparison of the replicas', () => {
  it.each<[string, Script]>([
    ['it needs at least two nodes', { ...differing, nodes: ['n1'] }],
    ["the workload's final reads compare the nodes instead", { workload: { comparesNodes: true } }],
    [
      "the workload's final reads compare the nodes instead",
      { fields: { consistency: 'convergence' }, status: () => ({ members: ['n1'] }) },
    ],
    [
      'too few nodes are known to be healthy members',
      { ...differing, cluster: withFaultControl({ hasLeft: (node: string) => node !== 'n1' }) },
    ],
    [
      '"replicaDigest" returned a value for no two nodes of a role or shard',
      { digest: ({ node }) => ({ shard: node }) },
    ],
    [
      'n1, n2 caught up and agreed after healing.',
      { ...differing, cluster: withFaultControl({ hasLeft: (node: string) => node === 'n3' }) },
    ],
  ])('says: %s', async (text, script) => {
    const verdict = await compare(script);
    expect([verdict.valid === false, verdict.text]).toEqual([false, text]);
  });

  it('finds different members, even if the final reads compare the data', async () => {
    const { valid, text } = await compare({
      workload: { comparesNodes: true },
      status: ({ node }) => ({ members: [node] }),
    });
    expect([valid, text]).toEqual([false, expect.stringContaining('the members')]);
  });

  it('names a node that shows no data, and warns only if it has a digest', async () => {
    const ofDigest = await compare({ digest: ({ node }) => (node === 'n3' ? null : 1) });
    expect(ofDigest).toMatchObject({
      valid: true,
      parts: ['replicas-agree at n3'],
      warning: expect.stringContaining('n3') as unknown,
    });
    const cluster: Script['cluster'] = ({ connect }) => ({
      connect: (node: string) => ({
        ...connect(node),
        request: async () => ({ type: 'ok', value: 1, node: node === 'n3' ? 'n1' : node }),
      }),
    });
    expect(await compare({ cluster })).toMatchObject({
      valid: true,
      parts: ['replicas-agree at n3'],
      warning: undefined,
    });
  });

  it('leaves out a node with a bad disk only if it has stopped', async () => {
    const badDisk = (hasStopped: boolean): Script => ({
      ...differing,
      plan: { badDisk: ['errors'] },
      cluster: withFaultControl({ mayStop: (node: string) => node === 'n3', hasStopped: async () => hasStopped }),
    });
    expect([await afterCalls(badDisk(true), stoppedNodes), await afterCalls(badDisk(false), stoppedNodes)]).toEqual([
      ['n3'],
      [],
    ]);
    expect([(await compare(badDisk(true))).valid, (await compare(badDisk(false))).valid]).toEqual([true, false]);
  });

  it.each([
    [{ untilMs: null }, {}, false],
    [{ untilMs: 0.5 }, {}, true],
    [{ untilMs: null }, { healMs: [0.5] }, true],
    [{ atMs: 0.7, untilMs: null }, { healMs: [0.5] }, false],
    [{ atMs: 50, untilMs: 60 }, { comparedAtMs: 1 }, true],
    [{ atMs: 50, untilMs: 60 }, {}, false],
  ])(
    'of a list needs each fault to be over, or to belong to the final restart: %j %j',
    async (times, fields, isCompared) => {
      const faults = [{ kind: 'pause', node: 'n1', atMs: 0, ...times }];
      const { text } = await compare({
        digest: () => 1,
        plan: { course: { kind: 'listed', operations: [], faults, healMs: [], ...fields } },
      });
      expect(text).toBe(
        isCompared ? 'n1, n2, n3 caught up and agreed after healing.' : 'a fault lasted until the end of the run',
      );
    },
  );

  it('reads one key if a follower lags at rest, since it may learn of a commit only then', async () => {
    let hasRead = false;
    const { valid } = await compare({
      fields: { settlesWithinS: 4 },
      serve: () => void (hasRead = true),
      status: ({ node }) => ({ applied: node === 'n3' && !hasRead ? 1 : 2 }),
    });
    expect(valid).toBe(true);
  });

  it('counts the reads of keys that a digest would save', async () => {
    const reads = (script: Script) =>
      afterCalls(script, async (run) => [(await checkReplicas(run)).valid, run.end.replicaReads]);
    // Three nodes have one key.
    expect(await reads({})).toEqual([true, 3]);
    expect(await reads({ digest: () => 1 })).toEqual([true, 0]);
  });

  it('between scenarios looks only at statuses, and only if agreement is claimed', async () => {
    const agree = (script: Script) => afterCalls(script, (run) => statusAgreement(run)());
    const lagging: Script = { status: ({ node }) => ({ applied: node === 'n3' ? 1 : 2 }) };
    expect([
      await agree(lagging),
      await agree({ ...lagging, fields: { claims: [] } }),
      await agree({ status: () => ({ applied: 2 }) }),
    ]).toEqual([false, true, true]);
  });
});

describe('what a node holds', () => {
  const own = defineWorkload({
    name: 'own',
    operations: { read: update() },
    generator: () => null,
    checkers: { any: () => [] },
  });
  const ownReads = markAsUsers(Object.assign(workloadFrom(own, null), { operatesOn: undefined }));
  const valuesAtFirstNode = (script: Script, update?: string) =>
    afterCalls(
      script,
      async (run) => {
        const replicas = await Promise.all(replicaSources(run).map((read) => read('n1', new Set())));
        return replicas.flat().map(({ value }) => value);
      },
      update,
    );
  const holding = (value: Json): Script => ({ serve: () => ({ value }) });

  it('is a set in any order, a list in its order, and nothing for an empty one', async () => {
    expect(await valuesAtFirstNode(holding([2, 3, 1]), 'add')).toEqual([[1, 2, 3]]);
    expect(await valuesAtFirstNode(holding([2, 3, 1]), 'append')).toEqual([[2, 3, 1]]);
    expect(await valuesAtFirstNode(holding([]), 'append')).toEqual([null]);
  });

  it('is not read if a read may change it, or shows only a part of it', async () => {
    expect(await valuesAtFirstNode(holding(1), 'enqueue')).toEqual([]);
    expect(await valuesAtFirstNode({ ...holding(1), workload: ownReads })).toEqual([]);
  });

  describe('if the node refuses to read', () => {
    const refusedAtThirdNode = (fields: object) =>
      afterCalls({ serve: ({ node }) => (node === 'n3' ? 'refuse' : undefined), fields }, (run) =>
        replicaSources(run)[0]?.('n3', new Set()),
      );

    it('is left to its status, since it may be a standby', async () => {
      expect(await refusedAtThirdNode({ everyNodeRecovers: undefined, everyNodeUpdates: undefined })).toEqual([]);
    });

    it('is missed if the definition says that every node serves', async () => {
      await expect(refusedAtThirdNode({ everyNodeUpdates: true })).rejects.toThrow('n3 refused to read k');
    });
  });

  it('is not read at the nodes of a service, unless it claims that they are replicas', async () => {
    expect(await valuesAtFirstNode({ ...holding(1), fields: { needs: {}, claims: undefined } })).toEqual([]);
    expect(await valuesAtFirstNode({ ...holding(1), fields: { needs: {} } })).toEqual([1]);
  });

  it('may be refused by a follower, unless agreement is claimed', async () => {
    const refusing: Script = { serve: () => 'refuse', fields: { recoversWithinS: 1 } };
    await expect(valuesAtFirstNode(refusing)).rejects.toThrow('n1 refused to read k');
    expect(await valuesAtFirstNode({ ...refusing, fields: { claims: undefined } })).toEqual([]);
  });
});

describe('the members in a status', () => {
  const membersOfLast = (listOf: (node: string) => Json, membership = 'member') =>
    afterCalls(
      {
        status: ({ node }) => ({ members: listOf(node) }),
        cluster: withFaultControl({ membershipOf: (node: string) => (node === 'n3' ? membership : 'member') }),
      },
      (run) => lastMembers(run, 'n3').map(({ value }) => value),
    );

  it('count in any order, also in a joint configuration', async () => {
    expect(await membersOfLast(() => ['n2', 'n1'])).toEqual([['n1', 'n2']]);
    expect(await membersOfLast(() => [['n3'], ['n2', 'n1']])).toEqual([[['n1', 'n2'], ['n3']]]);
    expect(await membersOfLast(() => [])).toEqual([[]]);
  });

  it('count for a node that is leaving only while all others still list it', async () => {
    expect(await membersOfLast(() => ['n3'], 'leaving')).toEqual([['n3']]);
    expect(await membersOfLast((node) => (node === 'n1' ? ['n1'] : ['n3']), 'leaving')).toEqual([]);
    expect(await membersOfLast((node) => (node === 'n3' ? ['n3'] : []), 'leaving')).toEqual([]);
    expect(await membersOfLast(() => ['n3'], 'out')).toEqual([]);
  });
});
