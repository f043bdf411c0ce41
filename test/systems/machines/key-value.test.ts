import { describe, expect, it } from 'vitest';
import { KeyValue } from '../../../systems/machines/key-value.ts';
import type { Json } from '../../../src/definitions/protocol.ts';
import { frozen } from '../freeze.ts';

const ok = { type: 'ok' };
const command = (f: string, key: string, value: Json = null) => frozen({ f, key, value, session: 1, sequence: 0 });
const read = (store: KeyValue, key: string): Json | undefined => {
  const response = store.apply(command('read', key));
  return response.type === 'ok' ? response.value : undefined;
};

describe('the key-value store', () => {
  it('reads null from a key that was never written', () => {
    expect(read(new KeyValue(), 'x')).toBeNull();
  });

  it('compares and sets by value', () => {
    const store = new KeyValue();
    store.apply(command('write', 'x', { a: [1, 2] }));
    expect(store.apply(command('cas', 'x', [{ a: [1, 3] }, 5]))).toEqual({ type: 'fail', error: 'mismatch' });
    expect(read(store, 'x')).toEqual({ a: [1, 2] });
    expect(store.apply(command('cas', 'x', [{ a: [1, 2] }, 5]))).toEqual(ok);
    expect(read(store, 'x')).toBe(5);
    expect(store.apply(command('cas', 'y', [null, 1]))).toEqual(ok);
  });

  it('appends in order, and only to lists', () => {
    const store = new KeyValue();
    for (const value of [1, 2, 3]) expect(store.apply(command('append', 'x', value))).toEqual(ok);
    expect(read(store, 'x')).toEqual([1, 2, 3]);
    store.apply(command('write', 'x', 7));
    expect(store.apply(command('append', 'x', 8))).toEqual({ type: 'fail', error: 'not a list' });
  });

  it('never shares a list with its inputs, results or snapshots', () => {
    const store = new KeyValue();
    store.apply(command('write', 'x', [1]));
    const before = read(store, 'x');
    const saved = store.save();
    store.apply(command('append', 'x', 2));
    expect(before).toEqual([1]);
    const restored = new KeyValue();
    restored.restore(saved);
    expect(read(restored, 'x')).toEqual([1]);
    restored.apply(command('append', 'x', 3));
    expect(saved).toEqual([['x', [1]]]);
  });

  it('has sets, queues, counters and ids under its keys', () => {
    const store = new KeyValue();
    for (const value of [1, 2, 1]) expect(store.apply(command('add', 'set', value))).toEqual(ok);
    expect(read(store, 'set')).toEqual([1, 2]);
    for (const value of [1, 2]) store.apply(command('enqueue', 'queue', value));
    const dequeued = [1, 2, 3].map(() => store.apply(command('dequeue', 'queue')));
    expect(dequeued).toEqual([1, 2, null].map((value) => ({ type: 'ok', value })));
    for (const value of [5, -2]) expect(store.apply(command('increment', 'counter', value))).toEqual(ok);
    expect(read(store, 'counter')).toBe(3);
    expect(store.apply(command('generate', 'ids'))).toEqual({ type: 'ok', value: 1 });
    expect(store.apply(command('generate', 'ids'))).toEqual({ type: 'ok', value: 2 });
    expect(store.apply(command('increment', 'set', 1))).toEqual({ type: 'fail', error: 'not a number' });
    const transfer = (amount: number) => store.apply(command('transfer', '', { from: 'counter', to: 'b', amount }));
    expect([transfer(4), transfer(2)]).toEqual([{ type: 'fail', error: 'not enough' }, ok]);
    expect([read(store, 'counter'), read(store, 'b')]).toEqual([1, 2]);
  });

  it('runs a transaction atomically, and lets it read its own writes', () => {
    const store = new KeyValue();
    const txn = (...value: readonly Json[]) => store.apply(command('txn', '', value));
    expect(txn(['r', 'x', null], ['append', 'x', 1], ['r', 'x', null], ['w', 'y', 2])).toEqual({
      type: 'ok',
      value: [
        ['r', 'x', null],
        ['append', 'x', 1],
        ['r', 'x', [1]],
        ['w', 'y', 2],
      ],
    });
    expect(txn(['append', 'x', 3], ['append', 'y', 3])).toEqual({ type: 'fail', error: 'not a list' });
    expect([read(store, 'x'), read(store, 'y')]).toEqual([[1], 2]);
    expect(store.touches(command('txn', '', [['r', 'x', null], ['w', 'y', 2]]))).toEqual(['x', 'y']); // prettier-ignore
    expect([store.isQuery({ f: 'txn', value: [['r', 'x', null]] }), store.isQuery({ f: 'txn', value: [['w', 'x', 1]] })]).toEqual([true, false]); // prettier-ignore
  });

  it('says why a request is invalid', () => {
    const store = new KeyValue();
    expect(store.problem({ f: 'double', key: 'x' })).toContain('unknown operation "double"');
    expect(store.problem({ f: 'write', value: 1 })).toBe('write needs a key');
    expect(store.problem({ f: 'write', key: 'x' })).toBe('write needs a value');
    expect(store.problem({ f: 'cas', key: 'x', value: [1] })).toBe('cas needs a value [from, to]');
    expect(store.problem({ f: 'read', key: 'x' })).toBeNull();
    expect(store.problem({ f: 'txn', value: [['x', 'a', 1]] })).toContain('txn needs a value');
    expect(store.problem({ f: 'transfer', value: { from: 'a' } })).toContain('transfer needs a value');
  });
});
