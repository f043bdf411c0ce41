import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../src/history/operation.ts';
import { progressWatch } from '../../../../src/runner/watch/service/progress.ts';
import { ServiceTable } from '../../../../src/runner/watch/service/table.ts';

const phase = { fromMs: 1000, settleMs: 10_000, quorum: ['n1', 'n2'] };

function begin(options: Parameters<typeof progressWatch>[2] = {}) {
  const table = new ServiceTable({ workload: { updates: ['write'] }, isUpdate: ({ f }) => f === 'write' });
  const watch = progressWatch(table, phase, options);
  watch.begin(phase.fromMs);
  return {
    ...watch,
    onOperation(operation: Operation) {
      watch.advance(operation.time / 1e6);
      const attempt = table.onOperation(operation);
      if (attempt && operation.type === 'ok') watch.onSuccess(attempt);
    },
  };
}

/** A run in which clients are served all the time, and the nodes lead by turns at these moments. */
function watched(turnsMs: readonly number[]) {
  const watch = begin();
  const say = (node: string, role: string, atMs: number): void => {
    watch.onNodeEvent({ node, at: atMs, kind: 'probe', name: 'role', detail: role }, atMs);
  };
  for (let atMs = 0, turn = 0; atMs <= 25_000; atMs += 100) {
    if (turnsMs[turn] === atMs) {
      say('n1', turn % 2 === 0 ? 'leader' : 'follower', atMs);
      say('n2', turn % 2 === 0 ? 'follower' : 'leader', atMs);
      turn++;
    }
    for (const type of ['invoke', 'ok'] as const) {
      watch.onOperation({ index: 0, process: 0, type, f: 'read', value: null, time: atMs * 1e6 });
    }
    watch.isOver(atMs);
  }
  return watch;
}

const every = (ms: number): readonly number[] => Array.from({ length: Math.floor(25_000 / ms) }, (_, i) => i * ms);

it('a quorum that never stops electing is a failure', () => {
  expect(watched(every(2000)).failure(25_000)).toMatchObject({ kind: 'no-stable-leader' });
});

it('a quorum that had settled passes, even if leaders change at the end of the run', () => {
  const after = every(2000).filter((ms) => ms < 2000 || ms > 6000);
  expect(watched(after).failure(25_000)).toBeNull();
});

describe('if no client is served', () => {
  /** Clients of these nodes ask all the time, and are refused; each node says once who it is, and restarts after that. */
  function refused(homes: readonly string[], isServers: boolean) {
    const watch = begin({ isServers });
    for (const node of phase.quorum) {
      watch.onNodeEvent({ node, at: 0, kind: 'start', name: 'start' }, 0);
      watch.onNodeEvent({ node, at: 0, kind: 'probe', name: 'role', detail: 'follower' }, 0);
      watch.onNodeEvent({ node, at: 0, kind: 'exit', name: 'killed' }, 0);
      watch.onNodeEvent({ node, at: 0, kind: 'start', name: 'start' }, 0);
    }
    for (let atMs = 0; atMs <= 25_000; atMs += 1000) {
      for (const [process, node] of homes.entries()) {
        const operation = { index: atMs, process, f: 'read', value: null, time: atMs * 1e6, node };
        watch.onOperation({ ...operation, type: 'invoke' });
        watch.onOperation({ ...operation, type: 'fail', error: `"seat ${atMs} is taken"` });
      }
      watch.isOver(atMs);
    }
    return watch.failure(25_000);
  }

  it('the reason has the errors of clients, and no status of servers from before their restart', () => {
    expect(refused(['n1', 'n2'], true)?.reason).toMatch(
      /^none of 16 operations succeeded .*: n1 does not answer, n2 does not answer; clients got the error "seat 11000 is taken" \(16 times\); none succeeded before, either: .*--logs/,
    );
  });

  it('the steps say when progress ended, the last leader, which node waits for which, and all errors', () => {
    const watch = begin();
    const say = (atMs: number, node: string, name: string, detail: string | number | null): void =>
      watch.onNodeEvent({ node, at: 0, kind: 'probe', name, detail }, atMs);
    for (const node of phase.quorum) watch.onNodeEvent({ node, at: 0, kind: 'start', name: 'start' }, 0);
    say(10, 'n1', 'role', 'leader');
    const ask = (index: number, atMs: number, error: string | null): void => {
      const operation = { process: 3, f: 'write', key: 'x', value: 7 };
      watch.onOperation({ ...operation, index, type: 'invoke', time: atMs * 1e6 });
      const completion = { ...operation, index: index + 1, time: (atMs + 1) * 1e6 };
      watch.onOperation(error === null ? { ...completion, type: 'ok' } : { ...completion, type: 'fail', error });
    };
    ask(4, 500, null);
    say(700, 'n1', 'role', 'follower');
    say(700, 'n1', 'leader', 'n2');
    say(710, 'n2', 'role', 'candidate');
    for (let i = 0; i < 3; i++) ask(6 + 2 * i, 12_000 + 100 * i, i === 1 ? 'too busy' : 'no leader');
    // After the phase all is healed.
    ask(20, 22_000, null);
    expect(watch.failure(25_000)?.findings?.[0]).toMatchObject({
      reason: expect.stringContaining('clients got the error "no leader" (2 times), and "too busy" (1 time)') as string,
      operation: 10,
      others: [4],
      steps: [
        'progress ended at 0.501 s: process 3 was the last to be served, with write x 7',
        'n1 was the last to lead, and stepped down at 0.700 s',
        'n1 waits for n2',
        'n2 is candidate',
        'clients got the error "no leader" (2 times)',
        'clients got the error "too busy" (1 time)',
      ],
    });
  });

  it('servers pass if no client tried a node that could have served', () => {
    expect(refused(['n1'], true)?.kind).not.toBe('no-progress');
    expect(refused(['n1'], false)?.kind).toBe('no-progress');
  });
});

describe('if reads succeed and updates fail', () => {
  /** Two clients read, and a third one writes: its writes succeed from this moment on. */
  function written(fromMs: number, f = 'write') {
    const watch = begin({ mustUpdate: true });
    for (let atMs = 0; atMs <= 25_000 && !watch.isOver(atMs); atMs += 500) {
      for (const process of [0, 1, 2]) {
        const operation = {
          index: atMs + process,
          process,
          f: process < 2 ? 'read' : f,
          value: null,
          time: atMs * 1e6,
        };
        watch.onOperation({ ...operation, type: 'invoke' });
        const isOk = process < 2 || atMs >= fromMs;
        watch.onOperation({ ...operation, ...(isOk ? { type: 'ok' } : { type: 'fail', error: 'read-only' }) });
      }
    }
    return watch.failure(25_000);
  }

  it('there is no progress', () => {
    expect(written(Infinity)).toMatchObject({
      kind: 'no-progress',
      reason: expect.stringMatching(
        /^none of 15 write operations succeeded .* clients got the error "read-only"/,
      ) as string,
    });
  });

  it('there is progress as soon as an update succeeds', () => {
    expect(written(9000)).toBeNull();
  });

  it('operations that may legitimately fail do not count', () => {
    expect(written(Infinity, 'cas')).toBeNull();
  });
});

describe('if one of two nodes is stuck', () => {
  function failureOf(isEveryNode: boolean, stuckUntilMs = Infinity) {
    const watch = begin({ isServers: true, isEveryNode });
    for (let atMs = 0; atMs <= 25_000 && !watch.isOver(atMs); atMs += 1000) {
      for (const [process, node] of phase.quorum.entries()) {
        const operation = { index: atMs, process, f: 'read', value: null, time: atMs * 1e6, node };
        const isStuck = node === 'n2' && atMs < stuckUntilMs;
        watch.onOperation({ ...operation, type: 'invoke' });
        watch.onOperation({ ...operation, ...(isStuck ? { type: 'fail', error: 'closed' } : { type: 'ok' }) });
      }
    }
    return watch.failure(25_000);
  }

  it('the other node is enough by default', () => {
    expect(failureOf(false)).toBeNull();
  });

  it('that is a failure where every node has to recover, unless it recovers in time', () => {
    expect(failureOf(true)?.reason).toMatch(/^at n2, none of 8 operations succeeded .* the error "closed"/);
    expect(failureOf(true, 15_000)).toBeNull();
  });
});

it('the phase waits only for the roles once clients are served, except for half a second after each change', () => {
  const watch = begin();
  const lead = (node: string, atMs: number): void =>
    watch.onNodeEvent({ node, at: atMs, kind: 'probe', name: 'role', detail: 'leader' }, atMs);
  lead('n1', 0);
  expect(watch.awaitsOnlyRoles(1600)).toBe(false);
  for (let call = 0; call < 5; call++)
    for (const type of ['invoke', 'ok'] as const)
      watch.onOperation({ index: 0, process: 0, type, f: 'read', value: null, time: 1100e6 });
  expect([1400, 1600].map(watch.awaitsOnlyRoles)).toEqual([false, true]);
  lead('n2', 2000);
  expect([2400, 2600].map(watch.awaitsOnlyRoles)).toEqual([false, true]);
  expect([watch.isOver(4900), watch.isOver(5000), watch.awaitsOnlyRoles(5000)]).toEqual([false, true, false]);
});
