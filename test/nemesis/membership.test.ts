import { describe, expect, it } from 'vitest';
import type { Evidence, FaultKind } from '../../nemesis/fault.ts';
import { faultKindsOf, survivedFaults } from '../../nemesis/index.ts';
import { damageMaxOf, membersLeast } from '../../nemesis/faults/membership.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import { simulatedCluster } from '../../src/sim/engine/cluster.ts';
import { random } from '../../src/core/random.ts';
import { chooseFaults } from '../../src/runner/resolve/extensions.ts';
import { administered, protocolClient } from '../../src/workloads/protocol-client.ts';
import { system as paxos } from '../../systems/agreement/paxos/system.ts';
import { system as raft } from '../../systems/order/raft/system.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import { etcd, nats } from '../../systems/servers/index.ts';

const nodesOf = (n: number): readonly NodeId[] => Array.from({ length: n }, (_, i) => `n${i + 1}`);

function kindOf(): FaultKind {
  const kind = faultKindsOf(raft).find(({ name }) => name === 'membership');
  if (kind === undefined) throw new Error('raft has no fault membership');
  return kind;
}

interface Inflicted {
  readonly evidence: Evidence | undefined;
  /** Who was a member during the fault, and after it. */
  readonly members: readonly unknown[];
  readonly served: boolean;
}

async function inflict(shape: string, n: number, isDead = false): Promise<Inflicted> {
  const nodes = nodesOf(n);
  const cluster = simulatedCluster({
    deployment: { system: raft, module: '', mutant: null, settings: {} },
    runId: 'test',
    nodes,
    seed: 3,
    directory: null,
  });
  return cluster.drive(async () => {
    await cluster.start();
    const client = protocolClient(cluster, 'n1');
    expect(await client.command({ f: 'write', key: 'x', value: 1 })).toMatchObject({ type: 'ok' });
    if (isDead) await Promise.all(nodes.map((node) => cluster.faults.kill(node)));
    const target = nemesisTarget(administered(cluster));
    const fault = await kindOf().apply(kindOf().draw(random(5), nodes, shape), target);
    await cluster.clock.sleep(1500);
    const asked = async (): Promise<unknown> => (await client.query({ f: 'change-members' })).value;
    const evidence = await fault.observe();
    const during = await asked();
    await fault.undo();
    const served = (await client.command({ f: 'write', key: 'x', value: 2 })).type === 'ok';
    return { evidence, members: [during, await asked()], served };
  });
}

describe('the membership fault', () => {
  it.each([3, 4, 5].flatMap((n) => ['remove', 'add', 'replace', 'majority', 'many'].map((shape) => ({ shape, n }))))(
    '$shape on $n nodes is observed, and all nodes are members again afterwards',
    async ({ shape, n }) => {
      const { evidence, members, served } = await inflict(shape, n);
      expect(evidence?.effect).toBe('observed');
      expect(evidence?.detail).toMatch(/^changed the members \d+ time/);
      if (shape !== 'many')
        expect((members[0] as readonly NodeId[]).length).toBe({ add: n, majority: membersLeast(n) }[shape] ?? n - 1);
      expect(members[1]).toEqual(nodesOf(n));
      expect(served).toBe(true);
    },
  );

  it('transfer moves the leadership and keeps the members, and has no effect without a leader', async () => {
    const { evidence, members, served } = await inflict('transfer', 3);
    expect(evidence?.effect).toBe('observed');
    expect(evidence?.detail).toMatch(/^n\d took over the leadership$/);
    expect({ members, served }).toEqual({ members: [nodesOf(3), nodesOf(3)], served: true });
    expect((await inflict('transfer', 3, true)).evidence?.effect).toBe('unknown');
  });

  it('changes nothing if no node responds', async () => {
    expect((await inflict('remove', 3, true)).evidence).toEqual({
      effect: 'unknown',
      detail: 'the membership change timed out',
    });
  });

  it('is in all runs of systems that support it, and is refused with a reason for others', async () => {
    expect(survivedFaults(raft).map(({ name }) => name)).toContain('membership');
    expect(survivedFaults(paxos).map(({ name }) => name)).not.toContain('membership');
    await expect(chooseFaults(['membership'], paxos)).rejects.toThrow(
      "the members of paxos can't change, so it does not support the fault membership, which is for systems such as raft",
    );
  });

  it('is available for servers with join and leave, and is refused with a reason for others', async () => {
    expect(survivedFaults(etcd).map(({ name }) => name)).toContain('membership');
    expect(survivedFaults(nats).map(({ name }) => name)).not.toContain('membership');
    expect((await chooseFaults(['membership'], etcd)).kinds).toHaveLength(1);
    await expect(chooseFaults(['membership'], nats)).rejects.toThrow(
      'the fault membership needs "join" and "leave" in the definition of nats',
    );
  });

  it('affects only nodes, not their dependencies', () => {
    const store = defineSystem({ ...etcd, needs: { db: { port: 1 } } });
    const kind = faultKindsOf(store).find(({ name }) => name === 'membership');
    const steps = kind?.draw(random(1), ['n1', 'n2', 'n3', 'db'], 'remove')['steps'] as readonly (readonly NodeId[])[];
    expect(steps[0]).toHaveLength(2);
    expect(steps.flat()).not.toContain('db');
  });

  it('keeps enough members to survive permanently lost nodes', () => {
    const budget = raft.budget;
    const faults = [kindOf()];
    expect([3, 4, 5, 6, 7].map((n) => damageMaxOf(budget, n, faults))).toEqual([0, 0, 1, 1, 1]);
    expect([3, 4, 5, 6, 7].map((n) => damageMaxOf(budget, n, []))).toEqual([1, 1, 2, 2, 3]);
  });
});
