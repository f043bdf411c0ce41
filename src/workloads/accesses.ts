/** What the calls of a workload do to their keys. With this declaration, a report can follow a damaged value. */

import { CONSUME, messagesOf, POLL, SEND, stepsOf } from '../../checkers/data/kafka/messages.ts';
import { fieldsOf, isFields, listOf, type Json } from '../core/json.ts';
import { MISMATCH } from '../history/operation.ts';
import type { Pair } from '../history/pairs.ts';

export interface KeyAccess {
  /**
   * Updates, whatever their outcome: `write` replaces the key's value, `add` adds an element, and `increment` an amount.
   * Results: `read` is the whole value, `mismatch` a value that the key did not have, `take` an element that was removed
   * (null if there was none), and `poll` one that stays.
   */
  readonly kind: 'write' | 'add' | 'increment' | 'read' | 'mismatch' | 'take' | 'poll';
  readonly key: string;
  readonly value: Json;
  /** The element's place in a log. */
  readonly offset?: number;
}

export type AccessesOf = (call: Pair) => readonly KeyAccess[];

/** For calls with one key. `kinds` is by the name of the operation; the value of a `cas` is the old and the new one. */
export const plainAccesses =
  (kinds: Readonly<Record<string, Exclude<KeyAccess['kind'], 'mismatch' | 'poll'> | 'cas'>>): AccessesOf =>
  ({ invocation: { f, key, value }, completion }) => {
    const kind = Object.hasOwn(kinds, f) ? kinds[f] : undefined;
    const isOk = completion?.type === 'ok';
    if (key === undefined || kind === undefined) return [];
    if (kind === 'read' || kind === 'take') return isOk ? [{ kind, key, value: completion.value }] : [];
    if (kind !== 'cas') return [{ kind, key, value }];
    const [expected = null, written = null] = listOf(value);
    const write = { kind: 'write', key, value: written } as const;
    if (!isOk && completion?.error !== MISMATCH) return [write];
    return [{ kind: isOk ? 'read' : 'mismatch', key, value: expected }, write];
  };

export const registerAccesses = plainAccesses({ read: 'read', write: 'write', cas: 'cas' });

/** A read of a register that its own transaction has written says nothing about the store, and is left out. */
export const transactionAccesses: AccessesOf = ({ invocation, completion }) => {
  const isOk = completion?.type === 'ok';
  const written = new Set<string>();
  return listOf(isOk ? completion.value : invocation.value).flatMap((step): readonly KeyAccess[] => {
    const [f, key, value = null] = listOf(step);
    if (typeof key !== 'string') return [];
    if (f === 'r') return isOk && !written.has(key) ? [{ kind: 'read', key, value }] : [];
    if (f === 'append') return [{ kind: 'add', key, value }];
    written.add(key);
    return f === 'w' ? [{ kind: 'write', key, value }] : [];
  });
};

export const logAccesses: AccessesOf = (call) =>
  (call.completion?.type === 'ok' ? [SEND, POLL, CONSUME] : [SEND]).flatMap((way) =>
    messagesOf(stepsOf(call), way).map(({ key, value, offset }): KeyAccess => {
      return { kind: way === SEND ? 'add' : 'poll', key, value, ...(!Number.isNaN(offset) && { offset }) };
    }),
  );

/** A task that is taken stays in its queue until it is done. */
export const taskAccesses: AccessesOf = ({ invocation: { f, key = '', value }, completion }) => {
  if (f === 'enqueue') return [{ kind: 'add', key, value }];
  const isTaken = f === 'take' && completion?.type === 'ok' && isFields(completion.value);
  return isTaken ? [{ kind: 'poll', key, value: fieldsOf(completion.value)['value'] ?? null }] : [];
};
