/** The scenario API: what its methods do, how it reports failures, and that it is deterministic. */

import { describe, expect, test } from 'vitest';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import { models } from '../../../checkers/models/index.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import { system as oneCopy } from '../../../examples/one-copy.ts';
import {
  raftDisk,
  scenario,
  ScenarioError,
  type Scenario,
  type ScenarioOptions,
} from '../../../src/public/scenario.ts';
import { invariant, type System } from '../../../src/definitions/protocol.ts';
import { system as raft } from '../../../systems/order/raft/system.ts';
import { system as oneQueue } from '../../extensions/queue.ts';
import { failureOf, golden } from './golden.ts';

const three: ScenarioOptions = { system: raft, nodes: 3 };

async function failover(t: Scenario): Promise<void> {
  const old = await t.leader();
  await t.write('x', 1).isAcknowledged();
  t.crash(old);
  await t.leaderOtherThan(old);
  await t.restart(old);
  await t.until(() => t.logsAgree());
  await t.read('x').returns(1);
}

describe('determinism', () => {
  test('the same seed gives the same transcript and the same hash', async () => {
    const [one, two] = [await scenario(three, failover), await scenario(three, failover)];
    expect(two.transcript).toBe(one.transcript);
    expect(two.hash).toBe(one.hash);
    expect(one.history.map(({ type, f }) => `${type} ${f}`)).toEqual([
      'invoke write',
      'ok write',
      'invoke read',
      'ok read',
    ]);
  });

  test('another seed gives a different run, which also passes', async () => {
    const one = await scenario(three, failover);
    const other = await scenario({ ...three, seed: 2 }, failover);
    expect(other.hash).not.toBe(one.hash);
  });
});

describe('a scenario fails', () => {
  test('with the failed statement, the reason, the time and the transcript so far', async () => {
    const failure = await failureOf(three, async (t) => {
      await t.elect(2);
      await t.runFor('20ms');
      t.node(1).isLeader();
    });
    expect(failure?.statement).toBe('n1 leads');
    expect(failure?.message).toMatch(/^n1 leads: n1 is follower in term 1\n\nThat was at \d+\.\d ms\./);
    expect(failure?.message).toMatch(/n2 {6}● ! {4}1 {2}is leader/);
    expect(failure?.atMs).toBeGreaterThan(400);
  });

  test('on a timeout with what was still missing', async () => {
    const failure = await failureOf(three, async (t) => {
      t.candidates(1);
      await t.until(() => t.node(2).isLeader(), '2s');
    });
    expect(failure?.message).toContain('n2 is follower in term 1 within 2s');
    expect(failure?.atMs).toBe(2001);
  });

  test('if an acknowledged write is lost, though no statement checks it', async () => {
    const forgets = async (t: Scenario): Promise<void> => {
      await t.write('x', 1).isAcknowledged();
      t.crash(1);
      await t.restart(1);
      await t.read('x').outcome();
    };
    const seeds = [1, 2, 3];
    for (const seed of seeds) expect(await failureOf({ system: oneCopy, seed }, forgets)).toBeNull();
    const failure = await failureOf({ system: oneCopy, mutant: 'answers-early', simulator: slowDisk }, forgets);
    expect(failure?.statement).toBe('the history is linearizable');
    expect(failure?.message).toContain('read x = absent');
  });

  test('if a node crashes with an exception', async () => {
    const system: System = {
      ...oneCopy,
      create(env) {
        const node = oneCopy.create(env);
        return {
          ...node,
          onRequest: (id, request) => (request.f === 'cas' ? invariant(false, 'no cas') : node.onRequest(id, request)),
        };
      },
    };
    const failure = await failureOf({ system }, async (t) => {
      await t.write('x', 1).isAcknowledged();
      await t.cas('x', 1, 2).isUnknown();
    });
    expect(failure?.statement).toBe('every promise of the system is kept');
    expect(failure?.message).toMatch(/^a guarantee was violated: .*n1 crashed: no cas/);
  });

  test('if a statement is not awaited', async () => {
    const failure = await failureOf(three, async (t) => {
      await t.leader();
      void t.write('x', 1).isAcknowledged();
    });
    expect(failure?.message).toContain("c1's write x 1 is acknowledged: ");
    expect(failure?.message).toContain('is there an `await` missing?');
  });

  test('if a custom checker fails', async () => {
    const silence: Checker = {
      name: 'silence',
      description: 'whether anybody asked',
      check: () => ({ valid: false, reason: 'somebody asked' }),
      summary: () => 'Nobody asked.',
    };
    const promises = [silence];
    const failure = await failureOf({ ...three, promises }, async (t) => t.runFor('1s'));
    expect(failure?.message).toMatch(/^the history passes silence: somebody asked/);
  });
});

const slowDisk = { disk: { syncUs: [50_000] } };

describe('a scenario rejects', () => {
  const refused = async (options: ScenarioOptions, tell: (t: Scenario) => Promise<void> | void): Promise<unknown> => {
    const thrown: unknown = await scenario(options, async (t) => tell(t)).catch((error: unknown) => error);
    expect(thrown).not.toBeInstanceOf(ScenarioError);
    return thrown instanceof Error ? thrown.message : thrown;
  };

  test('unknown nodes and mutants, and invalid times', async () => {
    expect(await refused(three, (t) => t.crash(4))).toContain('unknown node "n4"');
    expect(await refused({ ...three, mutant: 'stale-reed' }, () => undefined)).toContain('did you mean "stale-read"');
    expect(await refused(three, (t) => t.runFor('soon' as '1s'))).toContain('a span of time is');
    expect(await refused({ ...three, nodes: 0 }, () => undefined)).toContain('from 1 to 64 nodes');
    expect(await refused({ ...three, disks: { 4: raftDisk('1') } }, () => undefined)).toContain('there is no node 4');
  });

  test('invalid actions on a node or by a client', async () => {
    const onceCrashed = (then: (t: Scenario) => void) => (t: Scenario) => {
      t.crash(1);
      then(t);
    };
    expect(
      await refused(
        three,
        onceCrashed((t) => t.crash(1)),
      ),
    ).toBe('n1 is down already');
    expect(
      await refused(
        three,
        onceCrashed((t) => t.pause(1)),
      ),
    ).toContain('n1 is down');
    expect(
      await refused(three, async (t) => {
        await t.leader();
        t.write('x', 1).again();
      }),
    ).toContain('was sent without a session');
    expect(
      await refused(three, (t) => {
        const a = t.client('a');
        a.write('x', 1);
        a.write('x', 2);
      }),
    ).toContain('a still waits for a response');
    expect(
      await refused(three, (t) => {
        t.client('n1');
      }),
    ).toContain('"n1" is a node');
    expect(
      await refused({ system: oneCopy }, async (t) => {
        await t.elect(1);
      }),
    ).toContain('needs "electionTimer"');
    expect(await refused({ system: oneCopy }, (t) => t.node(1).hasLog('1'))).toContain('the log of a node can');
  });

  test('logs and disks that no Raft server can have', () => {
    expect(() => raftDisk('1 3 2')).toThrow('never decrease');
    expect(() => raftDisk('1 x')).toThrow('never decrease');
    expect(() => raftDisk('1 3', { term: 2 })).toThrow('lower than the term of the last log entry');
  });
});

describe('messages', () => {
  test('that match a rule are dropped until it ends, and no others', async () => {
    await scenario(three, async (t) => {
      await t.elect(1);
      const rule = t.drop({
        from: 1,
        to: 3,
        kind: 'append-entries',
        where: (message) => JSON.stringify(message).includes('"x"'),
      });
      await t.write('x', 1).isAcknowledged();
      await t.runFor('10ms');
      expect(rule.taken()).toBe(1);
      t.node(2).hasLog('1 1');
      t.node(3).hasLog('1');
      rule.end();
      await t.until(() => t.logsAgree(), '1s');
      expect(rule.taken()).toBe(1);
    });
  });

  test('can be duplicated, and the receiver gets both', async () => {
    const { transcript } = await scenario(three, async (t) => {
      const rule = t.duplicate({ to: 3, kind: 'request-vote' });
      await t.elect(1);
      await t.runFor('10ms');
      expect(rule.taken()).toBe(1);
    });
    // Both copies are answered, and the transcript leaves out what says the same again.
    expect(transcript).toContain('to n3 doubled: vote for me in term 1?');
    expect(transcript).toMatch(/[2-9]\d* messages? without news/);
  });

  test('can be held, and are released in order', async () => {
    await scenario(three, async (t) => {
      await t.elect(1);
      const held = t.hold({ from: 1, to: 3 });
      for (const value of [1, 2, 3]) await t.write('x', value).isAcknowledged();
      expect(held.held()).toBeGreaterThanOrEqual(3);
      t.node(3).hasLog('1');
      held.end();
      held.release();
      expect(held.held()).toBe(0);
      await t.until(() => t.logsAgree(), '10ms');
    });
  });
});

test('a command’s result is the system’s response, or the value sent if the response has none', async () => {
  const promises = [linearizable(models['fifo-queue'], { budgetMs: 10_000 })];
  await scenario({ system: oneQueue, promises }, async (t) => {
    await t.ask('enqueue', 'jobs', 'a').returns('a');
    await t.ask('dequeue', 'jobs').returns('a');
    await t.ask('dequeue', 'jobs').returns(null);
  });
});

describe('processes', () => {
  test('that are paused do nothing, and handle the queued events when resumed', async () => {
    await scenario(three, async (t) => {
      await t.elect(1);
      await t.runFor('100ms');
      t.pause(3);
      await t.write('x', 1).isAcknowledged();
      await t.runFor('1s');
      t.node(3).hasLog('1');
      t.resume(3);
      await t.runFor('1ms');
      t.node(3).hasLog('1 1');
    });
  });

  test('that are down refuse requests, and restart with what they had synced', async () => {
    await scenario(three, async (t) => {
      await t.elect(1);
      await t.runFor('100ms');
      t.crash([1, 2, 3]);
      t.node(1).isDown();
      await t.client('a').at(1).write('x', 1).isRefused();
      await t.restart([1, 2, 3]);
      t.node(1).isUp();
      t.node(1).hasLog('1');
      await t.leader();
      await t.read('x').returns(null);
    });
  });
});

test('a one-way partition drops messages in one direction only', async () => {
  const { transcript } = await scenario(three, async (t) => {
    await t.elect(1);
    t.cut(1, 3);
    await t.runFor('10ms');
    t.node(2).hasLog('1');
    t.node(3).hasLog('');
    t.note('n3 receives nothing, and asks');
    await t.runFor('1s');
    t.node(1).isLeader();
    t.heal();
    await t.until(() => t.logsAgree(), '1s');
  });
  expect(transcript).toContain("n3 can't hear n1");
  expect(transcript).toMatch(/n1 {6}● ← {4}1 {2}n3: I have no leader; do you\?/);
});

test('a system without an idiom is shown by its probes and its requests', async () => {
  const { transcript } = await scenario({ system: oneCopy }, async (t) => {
    t.node(1).hasRole('keeper');
    await t.client('a').at(2).write('x', 1).isRefused();
    await t.write('x', 2).isAcknowledged();
    await t.cas('x', 2, 3).isAcknowledged();
    await t.cas('x', 2, 4).isRefused();
    await t.read('x').returns(3);
  });
  expect(transcript).toContain('n2 says to ask n1');
  expect(transcript).toContain('refused (mismatch)');
});

/** The example of the README. */
async function survivesCrash(t: Scenario): Promise<void> {
  await t.write('x', 1).isAcknowledged();
  t.crash(1);
  await t.client('a').at(1).write('x', 2).isRefused();
  await t.restart(1);
  await t.read('x').returns(1);
}

test('a custom system keeps an acknowledged write through a crash', async () => {
  await golden('one-copy-crash', { system: oneCopy }, survivesCrash);
});

test('the scenario catches a custom system that acknowledges before a write is durable', async () => {
  const failure = await failureOf({ system: oneCopy, mutant: 'answers-early', simulator: slowDisk }, survivesCrash);
  expect(failure?.statement).toBe("c1's read x returns 1");
});
