/** The calls that a scenario starts one by one. */

import { expect, it } from 'vitest';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { directedLoad, type DirectedLoad } from '../../../../src/runner/execute/scenarios/directed-load.ts';
import type { Script } from '../../scripted-cluster.ts';
import { scenarioPlan } from '../../scripts.ts';
import { callsIn, inTrial } from '../scripted-trial.ts';

const followersRefuse: Script = {
  status: ({ node }) => ({ role: node === 'n2' ? 'leader' : 'follower' }),
  serve: ({ node }) => (node === 'n2' ? undefined : 'refuse'),
};

/** The calls that `work` makes, once the first statuses are known. Each choice takes the first node that fits. */
const callsOf = (script: Script, work: (load: DirectedLoad, run: Run) => Promise<unknown>) =>
  inTrial({ course: { scenarios: scenarioPlan([]) }, ...script }, 0.2, async (parts) => {
    await parts.clients.sleep(1);
    await work(directedLoad(parts, parts.source), parts.run);
    return callsIn(parts.run);
  });

it('updates avoid the nodes that have refused one, and reads do not', async () => {
  const calls = await callsOf(followersRefuse, async (load) => {
    for (const mix of ['update', 'update', 'update', 'read'] as const) await load.call(mix);
  });
  expect(calls).toEqual(['write n1 fail', 'write n2 ok', 'write n2 ok', 'read n1 fail']);
});

it('a series of updates goes on at the next node until enough have succeeded, and the next begins there', async () => {
  const calls = await callsOf(followersRefuse, async (load) => {
    await load.write(['n1', 'n2', 'n3'], 2);
    await load.write(['n1', 'n2', 'n3'], 1);
  });
  expect(calls).toEqual(['write n1 fail', 'write n2 ok', 'write n2 ok', 'write n2 ok']);
});

it('no call starts at a node whose client is busy, or that does not listen', async () => {
  const base = { course: { scenarios: scenarioPlan([]) } };
  expect(await callsOf(base, (load) => load.burst('update', 'n3', 3, 100))).toEqual(['write n3 ok']);
  const deaf = { cluster: () => ({ listens: (node: string) => node !== 'n3' }) };
  expect(await callsOf(deaf, (load) => load.burst('update', 'n3', 3, 100))).toEqual([]);
});

it('a reported leader is tried first, and a wait for service ends with the first success', async () => {
  const calls = await callsOf(followersRefuse, async (load) => {
    expect(await load.untilServed(['n1', 'n2', 'n3'])).toBe(true);
    await load.untilRecovered(['n1']);
  });
  expect(calls).toEqual(['write n2 ok']);
});

it('the other nodes are tried in turn and ever less often, until their time to recover is over', async () => {
  const calls = await callsOf({ ...followersRefuse, fields: { recoversWithinS: 1 } }, async (load, run) => {
    expect(await load.untilReplaced(['n2'])).toBe(false);
    expect(Math.floor(run.time.nowMs() / 1000)).toBe(1);
  });
  expect(calls).toEqual(['n1', 'n3', 'n1', 'n3', 'n1', 'n3', 'n1'].map((node) => `write ${node} fail`));
});

it('the latest keys are read until a read fails', async () => {
  const readsAt = (node: string) =>
    callsOf(followersRefuse, async (load) => {
      for (const key of ['a', 'b', 'c']) await load.finish(load.start({ f: 'write', key, value: 1 }, 'n2'), 100);
      await load.readLatest?.(node, 2);
    });
  expect((await readsAt('n2')).slice(3)).toEqual(['read n2 ok', 'read n2 ok']);
  expect((await readsAt('n1')).slice(3)).toEqual(['read n1 fail']);
});

it('a read after a fault is retried, until followers are known to refuse all reads', async () => {
  const calls = await callsOf(followersRefuse, async (load) => {
    await load.call('update', 'n2');
    const results = [await load.readBack('n1'), await load.readBack('n3'), await load.readBack('n2')];
    expect(results).toEqual([false, false, true]);
  });
  expect(calls.slice(1)).toEqual([...Array<string>(4).fill('read n1 fail'), 'read n3 fail', 'read n2 ok']);
});

it('such a read is always retried once a follower has served one', async () => {
  const calls = await callsOf(
    { ...followersRefuse, serve: ({ node }) => (node === 'n3' ? 'refuse' : undefined) },
    async (load) => {
      await load.call('update', 'n2');
      for (const node of ['n1', 'n3', 'n3']) await load.readBack(node);
    },
  );
  expect(calls.slice(1)).toEqual(['read n1 ok', ...Array<string>(8).fill('read n3 fail')]);
});

it.each(['serves', 'refuses'])(
  'a follower that %s updates has caught up when it has applied as much as its peers',
  async (how) => {
    const status: Script['status'] = ({ node, s }) => ({
      role: node === 'n2' ? 'leader' : 'follower',
      applied: node === 'n1' && s < 0.9 ? 1 : 9,
    });
    await callsOf({ ...(how === 'refuses' && followersRefuse), status }, async (load, run) => {
      await load.untilCaughtUp('n1', () => false);
      expect(Math.floor(run.time.nowMs() / 1000)).toBe(1);
    });
  },
);

it('a load runs for its time, or until the scenario has what it waits for', async () => {
  await callsOf({}, async (load, run) => {
    await load.run('any', 10_000, { isDone: () => load.started() >= 2 });
    expect(load.started()).toBe(2);
    await load.run('any', 500);
    expect(Math.floor(run.time.nowMs() / 500)).toBe(1);
  });
});
