import { expect, test, vi } from 'vitest';
import { causal } from '../../checkers/causal/causal.ts';
import { latencies, messageCount } from '../../checkers/costs.ts';
import { convergence } from '../../checkers/eventual/convergence.ts';
import { exceptions, refusals } from '../../checkers/exceptions.ts';
import { consistency } from '../../checkers/spectrum/spectrum.ts';
import { stats } from '../../checkers/stats.ts';
import { runChecker, type Checker } from '../../checkers/verdict.ts';
import { random } from '../../src/core/random.ts';
import { CompactHistory } from '../../src/history/compact-history.ts';
import type { History, Json, Operation } from '../../src/history/operation.ts';
import { register } from '../../src/workloads/register.ts';
import { set } from '../../src/workloads/set/workload.ts';
import { txnListAppend } from '../../src/workloads/txn-list-append.ts';
import { append } from '../../src/workloads/append.ts';

type Call = Pick<Operation, 'f' | 'key' | 'value'>;

interface Shape {
  readonly checkers: readonly Checker[];
  readonly update: (key: string, value: number) => Call;
  /** `written` is null for the invocation. */
  readonly read: (key: string, written: readonly Json[] | null) => Call;
}

const shapes: Readonly<Record<string, Shape>> = {
  registers: {
    checkers: [...register.checkers(10_000), causal(), convergence(), consistency('CC')],
    update: (key, value) => ({ f: 'write', key, value }),
    read: (key, written) => ({ f: 'read', key, value: written?.at(-1) ?? null }),
  },
  sets: {
    checkers: set.checkers(10_000),
    update: (key, value) => ({ f: 'add', key, value }),
    read: (key, value) => ({ f: 'read', key, value }),
  },
  lists: {
    checkers: append.checkers(10_000),
    update: (key, value) => ({ f: 'append', key, value }),
    read: (key, value) => ({ f: 'read', key, value }),
  },
  transactions: {
    checkers: txnListAppend.checkers(10_000),
    update: (key, value) => ({ f: 'txn', value: [['append', key, value]] }),
    read: (key, written) => ({ f: 'txn', value: [['r', key, written]] }),
  },
};

/** Random calls on three keys, and final reads at two nodes. */
function historyOf({ update, read }: Shape, losesKey: boolean): History {
  const draw = random(1, 'long histories');
  const history: Operation[] = [];
  const written = new Map<string, readonly Json[]>();
  for (let i = 0; i < 66; i++) {
    const [key, process] = [`k${i % 3}`, i % 2];
    const add = (call: Call & Pick<Operation, 'type' | 'error'>) =>
      history.push({ ...call, index: history.length, time: 1e9 * history.length, process, node: `n${process}` });
    if (losesKey && i === 60) written.delete('k1');
    const isRead = i >= 60 || draw.next() < 0.4;
    add({ ...(isRead ? read(key, null) : update(key, i)), type: 'invoke' });
    if (isRead) add({ ...read(key, written.get(key) ?? []), type: 'ok' });
    else if (draw.next() < 0.2) add({ ...update(key, i), type: 'fail', error: 'refused' });
    else {
      written.set(key, [...(written.get(key) ?? []), i]);
      add({ ...update(key, i), type: 'ok' });
    }
  }
  return history;
}

test.each(Object.entries(shapes))(
  'a long history of %s gets the same verdicts without becoming an array',
  (_, shape) => {
    const ofEveryRun = [stats(), exceptions(), refusals(), latencies(), messageCount({ messages: 9, timeLimitS: 50 })];
    for (const losesKey of [false, true]) {
      const history = historyOf(shape, losesKey);
      const long = new CompactHistory(0);
      for (const operation of history) long.add(operation);
      const toArray = vi.spyOn(long, 'toArray');
      const checkers: readonly Checker[] = [...shape.checkers, ...ofEveryRun];
      const verdicts = checkers.map((checker) => runChecker(checker, long));
      expect(verdicts).toEqual(checkers.map((checker) => runChecker(checker, history)));
      expect(verdicts[0]?.valid).toBe(!losesKey);
      expect(toArray).not.toHaveBeenCalled();
    }
  },
);
