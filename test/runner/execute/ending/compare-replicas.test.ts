/** The comparison of the replicas at the end of a run, on a scripted cluster whose last operation comes soon after 8 s. */

import { describe, expect, it } from 'vitest';
import { neverReady } from '../../../../src/runner/check/limit-advice.ts';
import { classOf } from '../../../../src/store/failures.ts';
import { runScript, type Moment, type Script } from '../../scripted-cluster.ts';

const claims = ['replicas-agree'];
const compare = async ({ fields, ...script }: Script) => {
  const run = await runScript({ ...script, fields: { claims, settlesWithinS: 20, ...fields } });
  return { ...run, verdict: run.verdicts['replicas-agree'], check: run.checkNamed('replicas-agree') };
};
const differsUntil =
  (endS: number) =>
  ({ node, s }: Moment) =>
    node === 'n2' && s < endS ? 'old' : 'new';

it('replicas may differ until their time to settle is over', async () => {
  expect((await compare({ digest: differsUntil(27) })).verdict?.summary).toBe(
    'n1, n2, n3 caught up and agreed after healing.',
  );
  expect((await compare({ digest: differsUntil(30) })).verdict).toMatchObject({
    valid: false,
    subclass: 'different data',
    reason: '20 s after the last operation, the nodes disagree on the data: "new" at n1, n3; "old" at n2',
    advice:
      'The time limit comes from "settlesWithinS: 20" in the definition. If the system may take longer, raise that.',
  });
});

it('a digest claims that the replicas agree, unless the definition lists its claims', async () => {
  const validWith = async (listed?: string[]) =>
    (await compare({ digest: differsUntil(Infinity), fields: { claims: listed } })).verdict?.valid !== false;
  expect([await validWith(undefined), await validWith([])]).toEqual([false, true]);
});

it('the pauses between two rounds double, up to a second', async () => {
  const times: number[] = [];
  await compare({ digest: (moment) => (moment.node === 'n2' && times.push(moment.s), differsUntil(12)(moment)) });
  const pausesMs = times.slice(1).map((s, i) => Math.round(1000 * (s - (times[i] ?? 0))) - 2);
  expect(pausesMs).toEqual([50, 100, 200, 400, 800, 1000, 1000, 1000]);
});

it('a node that stays behind is named, although its data differs too', async () => {
  const status = ({ node }: Moment) => (node === 'n3' ? { applied: 5, digest: 'a' } : { applied: 9, digest: 'b' });
  expect((await compare({ status })).verdict).toMatchObject({
    valid: false,
    subclass: 'a node lags',
    stuckNodes: ['n3'],
  });
});

it('different members are a failure of their own class', async () => {
  const status = ({ node }: Moment) => ({ members: node === 'n1' ? ['n1', 'n2'] : ['n1', 'n2', 'n3'] });
  expect((await compare({ status })).verdict).toMatchObject({ valid: false, subclass: 'different members' });
});

it('without a digest, each key is read at each node', async () => {
  const serve: Script['serve'] = ({ f, node, key }) =>
    f === 'final' && node === 'n3' && key === 'k2' ? { value: -1 } : undefined;
  expect((await compare({})).verdict?.valid).toBe(true);
  expect((await compare({ serve })).verdict?.reason).toMatch(
    /the nodes disagree on the key k2: \d+ at n1, n2; -1 at n3$/,
  );
});

it.each<[string, Script]>([
  ['a node has crashed', { events: [{ s: 3, node: 'n1', kind: 'crash', name: 'boom' }] }],
  ['it needs at least two nodes', { nodes: ['n1'] }],
  [
    '"replicaDigest" returned a value for no two nodes of a role or shard',
    { digest: () => null, workload: { operatesOn: 'other', reads: undefined, declaredOperations: {} } },
  ],
])('replicas are not compared if %s', async (reason, script) => {
  expect((await compare({ digest: ({ node }) => node, ...script })).check).toMatchObject({
    status: 'not-checked',
    reason,
  });
});

it('a slow agreement within three times the default is only a warning', async () => {
  const { verdict, verdicts } = await compare({ digest: differsUntil(100), fields: { settlesWithinS: undefined } });
  expect(verdict?.valid).toBe(true);
  expect(verdicts['recovery-time']?.warning).toMatch(
    /^The replicas differed for .*at most 60 s\. Set "settlesWithinS"/,
  );
});

it('a run of a campaign waits less for a failure that earlier runs have had', async () => {
  const { verdict } = await compare({
    digest: differsUntil(Infinity),
    course: { knownStalls: ['replicas-agree › different data'] },
  });
  expect(verdict?.reason).toMatch(/^after a short wait, since earlier runs have failed in this way, /);
});

describe('a test that is invalid already', () => {
  const lost = { name: 'lost', check: () => ({ valid: false, reason: 'a write was lost', needsFinalState: true }) };
  const stale: Script['serve'] = ({ f, s }) => (f === 'read' && s > 3 && s < 4 ? { value: -1 } : undefined);
  async function ending(script: Script) {
    let endS = 0;
    const digest = (moment: Moment) => ((endS = moment.s), differsUntil(Infinity)(moment));
    const run = await compare({ digest, fields: { settlesWithinS: undefined }, ...script });
    return { ...run, endS };
  }

  it.each<[string, Script]>([
    ['an incremental checker', { serve: stale }],
    ['a checker of the final state', { workload: { checkers: () => [lost] } }],
  ])('by %s does not wait for the replicas, and does not blame them', async (_, script) => {
    const { endS, check, failures } = await ending(script);
    expect(endS).toBeLessThan(30);
    expect(failures).toHaveLength(1);
    expect(check?.status === 'not-checked' && check.reason).toMatch(/invalid already.*"old" at n2/);
  });

  it.each<[string, Script]>([
    ['its failure may be accepted', { serve: stale, rules: { checks: ['final-state'] } }],
    ['it replays a failure of the replicas', { serve: stale, plan: { found: { failure: 'replicas-agree' } } }],
    [
      'its checker could not decide',
      { workload: { checkers: () => [{ ...lost, check: () => ({ valid: 'unknown' }) }] } },
    ],
  ])('waits for the whole time if %s', async (_, script) => {
    const { endS, verdict } = await ending(script);
    expect([endS > 180, verdict?.valid]).toEqual([true, false]);
  });

  it('by its final reads does not wait for a restarted node, unless that node explains its only violation', async () => {
    const deadNode: Script = {
      fields: { ready: () => true },
      faults: [{ kind: 'kill', nodes: ['n2'], s: 2, forS: 1 }],
      isReady: ({ restarts }) => restarts === 0,
      status: ({ restarts }) => (restarts === 0 ? { role: 'follower' } : undefined),
      serve: ({ restarts }) => (restarts === 0 ? undefined : 'refuse'),
    };
    const { reasons, journal } = await runScript({ ...deadNode, workload: { checkers: () => [lost] } });
    expect(reasons[0]).toBe('a write was lost');
    expect(journal.filter((line) => line === 'ready n2').length).toBeLessThan(60);
    expect((await runScript(deadNode)).failures.map(classOf)).toContainEqual(expect.stringContaining(neverReady));
  });
});
