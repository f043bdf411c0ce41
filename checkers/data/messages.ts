/** Extracts the sent and polled messages from an operation on a partitioned log. */

import type { Json } from '../../src/history/operation.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { idOf, listOf, nameOf } from './data-checker.ts';
import { isList, isFields, formatValue } from '../../src/core/json.ts';

/** A value in a partition. The offset is null if the operation did not report it. */
export interface Message {
  readonly key: string;
  readonly offset: number | null;
  readonly value: Json;
}

export interface Transaction {
  readonly pair: Pair;
  readonly sent: readonly Message[];
  readonly polled: readonly Message[];
  /** Whether it polled at all, even if the poll was empty. */
  readonly hasPolled: boolean;
  /** Partitions that were revoked from or assigned to the consumer during the transaction. */
  readonly rebalanced: readonly string[];
}

export function transactionOf(pair: Pair): Transaction {
  const { invocation, completion } = pair;
  const accesses = completion?.value ?? invocation.value;
  const sent: Message[] = [];
  const polled: Message[] = [];
  const rebalanced: string[] = [];
  let hasPolled = false;
  for (const access of listOf(accesses)) {
    const [kind, key = null, value = null] = listOf(access);
    hasPolled ||= kind === 'poll';
    if (kind === 'send') sent.push(messageOf(nameOf(key), value));
    else if (kind === 'rebalance') rebalanced.push(...listOf(key).map(nameOf));
    else if (kind === 'poll' && typeof key === 'object' && key !== null) {
      for (const [itsKey, messages] of Object.entries(key)) {
        polled.push(...listOf(messages).map((message) => messageOf(itsKey, message)));
      }
    }
  }
  return { pair, sent, polled, hasPolled, rebalanced };
}

function messageOf(key: string, value: Json): Message {
  const pair = listOf(value);
  const [offset = null, sent = null] = pair;
  if (pair.length === 2 && (offset === null || typeof offset === 'number')) return { key, offset, value: sent };
  return { key, offset: null, value };
}

/** Identifies a message by key and value, so that a send and a poll of it match. */
export const textOf = ({ key, value }: Message): string => `${key}\n${idOf(value)}`;

/** Why `transactionOf` would miss messages of this operation; null if it is well-formed. */
export function transactionObjection({ invocation, completion }: Pair): string | null {
  const value = completion?.value ?? invocation.value;
  const isAccess = (access: Json): boolean => {
    const [kind, operand = null] = listOf(access);
    if (kind === 'poll') return operand === null || (isFields(operand) && Object.values(operand).every(isList));
    return kind === 'send' ? listOf(access).length === 3 : kind === 'rebalance' && isList(operand);
  };
  if (completion?.type !== 'ok' || (isList(value) && value.every(isAccess))) return null;
  return `${invocation.f} returns [["send", key, message], ["poll", { key: messages }], …], not ${formatValue(value)}`;
}
