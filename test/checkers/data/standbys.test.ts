/** Failovers of a system with one primary, whose standbys refuse all calls. */

import { describe, expect, it } from 'vitest';
import type { DataVerdict } from '../../../checkers/data/data-checker.ts';
import { updates } from '../../../checkers/data/updates.ts';
import type { Json, Operation } from '../../../src/history/operation.ts';

interface Kind {
  readonly update: (key: string) => Partial<Operation>;
  readonly read: (key: string, isKept: boolean | null) => Partial<Operation>;
}

const single = (f: string, kept: Json): Kind => ({
  update: (key) => ({ f, key, value: 1 }),
  read: (key, isKept) => ({ f: 'read', key, value: isKept ? kept : null }),
});

const kinds: Record<string, Kind> = {
  register: single('write', 1),
  set: single('add', [1]),
  list: single('append', [1]),
  transaction: {
    update: (key) => ({ f: 'txn', value: [['append', key, 1]] }),
    read: (key, isKept) => ({ f: 'txn', value: [['r', key, isKept ? [1] : null]] }),
  },
};

/**
 * Each step takes a second. `n1` is an acknowledged update of a new key, `n1!` a refused one, and `[` and `]` surround a
 * fault. The last node that has acknowledged one then reads all keys, and lacks those of the `lost` steps.
 */
function verdictOn({ update, read }: Kind, script: string, lost: readonly number[]): DataVerdict {
  const history: Operation[] = [];
  const add = (atS: number, invoked: Partial<Operation>, completed: Partial<Operation>): void => {
    for (const fields of [
      { type: 'invoke', ...invoked },
      { ...invoked, ...completed },
    ])
      history.push({ index: history.length, process: 0, time: atS * 1e9, ...fields } as Operation);
  };
  const steps = script.split(' ');
  for (const [i, step] of steps.entries()) {
    const f = { '[': 'start-kill', ']': 'stop-kill' }[step];
    if (f !== undefined) add(i, { process: 'nemesis', f, value: { id: 0 } }, { type: 'info' });
    else add(i, { ...update(`k${i}`), node: step.slice(0, 2) }, { type: step.endsWith('!') ? 'fail' : 'ok' });
  }
  const node = steps.findLast((step) => /^n\d$/.test(step)) as string;
  for (const [i, step] of steps.entries())
    if (/^n\d$/.test(step))
      add(100 + i, { ...read(`k${i}`, null), node }, { ...read(`k${i}`, !lost.includes(i)), type: 'ok' });
  return updates({ mayLose: false }).check(history) as DataVerdict;
}

describe.each(Object.entries(kinds))('the updates of a %s', (_, kind) => {
  it.each([
    ['a failover', 'n1 n1 n2! n3! [ n2 ] n1! n2', [0, 1], ['n1']],
    ['a failover whose former primary is not asked again', 'n1 n1 n2! n3! [ n2 ] n2', [1], ['n1']],
    ['a switchover without a fault', 'n1 n2! n1 n1! n2', [0], ['n1']],
    ['a second failover', 'n1 n2! n3! [ n2 n2 ] n1! [ n3 ] n2! n3', [0, 4, 5], ['n2', 'n1']],
    ['a return to the first primary', 'n1 n2! n3! [ n2 ] n1! [ n1 ] n2! n1', [4], ['n2']],
  ])('are counted if %s loses them, and are otherwise valid', (_name, script, lost, nodes) => {
    const when = { firstNs: Math.min(...lost) * 1e9, lastNs: Math.max(...lost) * 1e9 };
    expect(verdictOn(kind, script, lost)).toMatchObject({ valid: false, loss: { lost: lost.length, nodes, when } });
    expect(verdictOn(kind, script, []).valid).toBe(true);
  });

  it.each([
    ['took updates side by side with the others', 'n2! n1 n2 n1 n2 n1! n2', [1]],
    ['has failed only under a fault', 'n1 [ n1! n2 n1!', [0]],
    ['was never refused anything', 'n1 n2', [0]],
  ])('may still be at a node that gave no final read, if it %s', (_name, script, lost) => {
    expect(verdictOn(kind, script, lost)).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('n1 did not') as string,
    });
  });
});
