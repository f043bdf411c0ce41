/** The micro-operations of packed transactions (`packed-transactions.ts`), without making JSON values of them. */

import { placeIn } from '../../src/core/arrays.ts';
import { ABSENT, outcomes, type HistoryColumns, type PackedTransactions } from '../../src/history/columns.ts';
import { NULL, packedAt } from '../../src/history/packed-transactions.ts';
import { keyText } from '../../src/history/statements.ts';
import { valueTable } from '../../src/history/value-table.ts';
import { initialNumbers } from '../dependencies/accesses.ts';
import type { TransactionColumns } from './transaction-columns.ts';

/** As `transactionColumns`, from empty registers. Null if the history is not packed, or a completion does not match its invocation. */
export function columnsOfPacked(columns: HistoryColumns): TransactionColumns | null {
  const { count, input, output, outcome, packed } = columns;
  if (packed === undefined) return null;
  const [keys, numbers] = [[] as string[], new Map<string, number>()];
  const keyOf = Int32Array.from(packed.keys, (key) => placeIn(numbers, keys, keyText(key), keyText(key)));
  const values = valueTable();
  const row = new Int32Array(count);
  const start = new Int32Array(count + 1);
  const room = packed.key.length;
  const [isWrite, key, value] = [new Uint8Array(room), new Int32Array(room), new Int32Array(room)];
  let [transactions, next] = [0, 0];
  for (let at = 0; at < count; at++) {
    const isOk = outcome[at] === outcomes.ok;
    const invoked = packedAt(input[at] as number);
    const done = isOk ? packedAt(output[at] as number) : invoked;
    if (invoked < 0 || done < 0 || (invoked !== done && !agree(packed, invoked, done))) return null;
    for (let micro = packed.start[done] as number; micro < (packed.start[done + 1] as number); micro++) {
      if (!isOk && packed.isWrite[micro] === 0) continue;
      const held = packed.value[micro] as number;
      isWrite[next] = packed.isWrite[micro] as number;
      key[next] = keyOf[packed.key[micro] as number] as number;
      value[next++] = held === NULL ? ABSENT : values.integer(held);
    }
    if (next === start[transactions]) continue;
    row[transactions] = at;
    start[++transactions] = next;
  }
  return {
    columns: { ...columns, keys, values: values.all },
    transactions,
    row: row.subarray(0, transactions),
    start: start.subarray(0, transactions + 1),
    isWrite,
    key,
    value,
    initial: initialNumbers(null, keys, () => ABSENT),
  };
}

function agree({ start, isWrite, key, value }: PackedTransactions, invoked: number, done: number): boolean {
  const [first, other] = [start[invoked] as number, start[done] as number];
  const length = (start[invoked + 1] as number) - first;
  if ((start[done + 1] as number) - other !== length) return false;
  for (let a = first, b = other; a < first + length; a++, b++) {
    if (isWrite[a] !== isWrite[b] || key[a] !== key[b] || (isWrite[a] === 1 && value[a] !== value[b])) return false;
  }
  return true;
}
