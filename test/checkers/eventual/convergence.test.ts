import { describe, expect, test } from 'vitest';
import { convergence } from '../../../checkers/eventual/convergence.ts';
import { heal, nodeHistory, read, write, type Done } from './node-history.ts';

const judge = (...all: readonly Done[]) => convergence().check(nodeHistory(...all));

describe('convergence', () => {
  test('holds if the final reads of all nodes agree', () => {
    const verdict = judge(write('a', 'x', 1), read('b', 'x', null), heal, read('a', 'x', 1), read('b', 'x', 1));
    expect(verdict).toMatchObject({ valid: true, nodes: ['a', 'b'], keys: { agreed: 1, diverged: 0 }, quietFrom: 5 });
  });

  test('fails if two nodes differ in the end, and names nodes, key, values and operations', () => {
    const round = [...reads('a', 1, 2), ...reads('b', 1, null)];
    const verdict = judge(write('a', 'x', 1), write('b', 'y', 2), heal, ...round, ...round);
    expect(verdict).toMatchObject({
      valid: false,
      keys: { agreed: 1, diverged: 1 },
      divergences: [
        {
          key: 'y',
          reads: [
            { node: 'a', value: 2, invoked: 16, completed: 17 },
            { node: 'b', value: null, invoked: 20, completed: 21 },
          ],
        },
      ],
      reason: 'the nodes did not converge on y: node a read 2 (operation 16), node b read absent (operation 20)',
    });
  });

  test('lets a node stay behind if it has stopped, and still compares the others', () => {
    const round = [read('a', 'x', 2), read('b', 'x', 1), read('c', 'x', 2)];
    const history = nodeHistory(write('a', 'x', 1), write('a', 'x', 2), heal, ...round, ...round);
    const without = (...stoppedNodes: string[]) => convergence({ stoppedNodes }).check(history).valid;
    expect([without('b'), without('c'), without('b', 'c')]).toEqual([true, false, 'unknown']);
  });

  test('blames the result that the fewest nodes returned', () => {
    const round = [read('a', 'x', 2), read('b', 'x', 1), read('c', 'x', 2)];
    const { findings, divergences } = judge(write('a', 'x', 1), write('a', 'x', 2), heal, ...round, ...round);
    const [a, b, c] = (divergences[0]?.reads ?? []).map(({ invoked }) => invoked);
    expect(findings).toMatchObject([{ kind: 'diverged', operation: b, others: [c, a] }]);
  });

  test.each([
    ['was read only once', [read('a', 'x', 2), read('b', 'x', 1), read('a', 'x', 2)]],
    [
      'returned different values in its last two reads',
      [read('a', 'x', 2), read('b', 'x', null), read('a', 'x', 2), read('b', 'x', 1)],
    ],
  ])('is unknown while a node that differs %s', (why, last) => {
    const { valid, reason } = judge(write('a', 'x', 1), write('a', 'x', 2), ...last);
    expect([valid, reason]).toEqual(['unknown', `the nodes differ on x, but node b ${why}`]);
  });

  test('is unknown while a node may still be recovering from faults, for at most 30 s', () => {
    const rounds = [read('a', 'x', [1, 2]), read('b', 'x', [1]), read('a', 'x', [1, 2]), read('b', 'x', [1])];
    const append = (input: number): Done => ({ ...write('a', 'x', input), f: 'append' });
    const history = nodeHistory(append(1), heal, append(2), ...rounds);
    expect(convergence().check(history)).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining(
        'node b shows no update since the last repair, and was polled for only',
      ) as string,
    });
    const later = history.map((operation) => ({
      ...operation,
      time: operation.time + (operation.index > 9 ? 30e9 : 0),
    }));
    expect(convergence().check(later).valid).toBe(false);
    // Here b has learned of the last append, and lacks another one.
    const lost = [read('a', 'x', [1, 2, 3]), read('b', 'x', [1, 3])];
    expect(judge(append(1), heal, append(2), append(3), ...lost, ...lost).valid).toBe(false);
  });

  test('names an element that a node lacks, also where long lists have the same length', () => {
    const shared = Array.from({ length: 40 }, (_, i) => i);
    const last = [read('a', 'x', shared.with(20, 100)), read('b', 'x', shared), read('c', 'x', shared.with(20, 100))];
    expect(judge(...last, ...last).reason).toMatch(/node a lacks 20 in its last read .*, which node b has/);
  });

  test('uses the last read of a node, not one made while it was catching up', () => {
    const verdict = judge(write('a', 'x', 1), read('b', 'x', null), read('a', 'x', 1), read('b', 'x', 1));
    expect(verdict.valid).toBe(true);
  });

  test('reports bounds on how long after quiescence the nodes agreed', () => {
    // Quiet from operation 1 (1 ms). b's old answer was asked for at 4 ms, its new one came at 9 ms.
    const { tookMs } = judge(
      write('a', 'x', 1),
      read('b', 'x', null),
      read('b', 'x', null),
      read('a', 'x', 1),
      read('b', 'x', 1),
      read('b', 'x', 1),
    );
    expect(tookMs).toEqual({ atLeast: 3, atMost: 8 });
  });

  test('measures that time from the last update, and not from the final restart', () => {
    const finals = [read('a', 'x', 1), read('b', 'x', 1)];
    const history = nodeHistory(write('a', 'x', 1), read('b', 'x', null), ...finals, heal, ...finals).map((one) =>
      one.process === 'nemesis' ? { ...one, f: 'stop-kill', value: { shape: 'final-restart' } } : one,
    );
    expect(convergence().check(history).tookMs).toEqual({ atLeast: 1, atMost: 6 });
  });

  test('does not count a node as converged before it reverts to an old value', () => {
    // b had the final answer at 5 ms, an old one at 6 ms, and the final one again at 9 ms.
    const { tookMs } = judge(
      write('a', 'x', 1),
      read('a', 'x', 1),
      read('b', 'x', 1),
      read('b', 'x', null),
      read('b', 'x', 1),
    );
    expect(tookMs).toEqual({ atLeast: 5, atMost: 8 });
  });

  test('does not count reads that began before the last update or the healing', () => {
    // b may learn of 2 later than this; nobody asked it again.
    const verdict = judge(write('a', 'x', 1), read('a', 'x', 1), read('b', 'x', null), heal);
    expect(verdict).toMatchObject({ valid: 'unknown', unread: ['x'], quietFrom: 7 });
    expect(verdict.reason).toContain('x was not read at every node after operation 7');
  });

  test('is unknown if a node that clients had contacted has no final read', () => {
    const verdict = judge(write('c', 'x', 1), read('a', 'x', 1), read('b', 'x', 1));
    expect(verdict).toMatchObject({ valid: 'unknown', unread: ['x'], nodes: ['a', 'b', 'c'] });
  });

  test('is unknown with only one node, and says why', () => {
    const { valid, reason, advice } = judge(write('a', 'x', 1), heal, read('a', 'x', 1));
    expect([valid, advice]).toEqual(['unknown', 'Run the test with more nodes.']);
    expect(reason).toBe('clients contacted only a, and convergence needs at least two nodes to compare');
  });

  test('is unknown without reads, and where nodes are not known', () => {
    expect(judge().valid).toBe('unknown');
    const { valid, reason } = judge(write('a', 'x', 1), { f: 'read', key: 'x', output: 1 });
    expect(valid).toBe('unknown');
    expect(reason).toContain('not known which node served a read');
  });

  test('attributes a read to the node that responded, not the one that was contacted', () => {
    const verdict = judge(
      write('a', 'x', 1),
      read('a', 'x', 1),
      { ...read('b', 'x', 2), answeredBy: 'a' },
      read('b', 'x', 1),
    );
    expect(verdict.divergences[0]?.reads.map(({ node, value }) => [node, value])).toEqual([
      ['a', 2],
      ['b', 1],
    ]);
  });

  test('lets a write of unknown outcome take effect as late as its first read', () => {
    // a was asked before anything showed 2, which may have come in between.
    const early = [write('a', 'x', 1), write('a', 'x', 2, 'info'), read('a', 'x', 1), read('b', 'x', 2)];
    expect(judge(...early).valid).toBe('unknown');
    // Here it had shown at b before a was asked again.
    expect(judge(...early, read('a', 'x', 1), read('b', 'x', 2)).valid).toBe(false);
    expect(judge(...early, read('a', 'x', 2), read('b', 'x', 2)).valid).toBe(true);
  });

  test('does not count a failed update as breaking quiescence', () => {
    const verdict = judge(write('a', 'x', 1), read('a', 'x', 1), read('b', 'x', 1), write('a', 'x', 2, 'fail'));
    expect(verdict).toMatchObject({ valid: true, quietFrom: 1 });
  });

  test('compares results with the caller’s function', () => {
    const history = nodeHistory(
      { at: 'a', f: 'append', input: 1 },
      ...[1, 2].flatMap(() => [
        { at: 'a', f: 'read', output: [1, 2] },
        { at: 'b', f: 'read', output: [2, 1] },
      ]),
    );
    expect(convergence().check(history)).toMatchObject({ valid: false, divergences: [{ key: null }] });
    const same = (value: unknown): string => JSON.stringify((value as number[]).toSorted());
    expect(convergence({ same }).check(history).valid).toBe(true);
  });
});

function reads(node: string, x: number | null, y: number | null): readonly Done[] {
  return [read(node, 'x', x), read(node, 'y', y)];
}
