import { expect, it } from 'vitest';
import { Durable } from '../../../../systems/parts/durable.ts';
import { History } from '../../../../systems/order/zab/history.ts';
import type { Part, Transaction, Zxid } from '../../../../systems/order/zab/messages.ts';
import type { DiskImage } from '../../../../src/definitions/protocol.ts';
import { testDisk } from '../../disk.ts';

const transaction = (epoch: number): Transaction => ({ epoch, command: { f: 'write', session: epoch, sequence: 1 } });
const transactions = (...epochs: readonly number[]): readonly Transaction[] => epochs.map(transaction);
const snapshot = (...zxid: Zxid) => ({ zxid, state: 'all' });
const epochsOf = (history: History): readonly number[] =>
  Array.from(
    { length: history.length - history.forgotten },
    (_, i) => history.at(history.forgotten + 1 + i)?.epoch ?? -1,
  );

/** A history of transactions of these epochs, all of it on disk. */
function historyOf(...epochs: readonly number[]) {
  const disk = testDisk(() => undefined);
  const history = new History(new Durable(disk));
  for (const each of transactions(...epochs)) history.append(each);
  disk.sync();
  disk.complete();
  return { disk, history };
}

function recovered(image: DiskImage): History {
  const history = new History(new Durable(testDisk(() => undefined, image)));
  history.recover(image);
  return history;
}

it('a history adopts the suffix of another, and keeps their common prefix', () => {
  const { history } = historyOf(1, 1, 2, 2);
  history.adopt({ snapshot: null, after: 1, transactions: transactions(1, 3) });
  expect(epochsOf(history)).toEqual([1, 1, 3]);
  expect(history.last).toEqual([3, 3]);
  history.adopt({ snapshot: null, after: 2, transactions: [] });
  expect(epochsOf(history)).toEqual([1, 1]);
});

it('a crash during adoption leaves one history or the other, always with their common prefix', () => {
  const parts: readonly Part[] = [
    { snapshot: null, after: 1, transactions: transactions(1, 3, 3) },
    { snapshot: snapshot(1, 2), after: 2, transactions: transactions(3, 3) },
    { snapshot: snapshot(3, 5), after: 5, transactions: transactions(3) },
  ];
  for (const part of parts) {
    for (let kept = 0; kept < 8; kept++) {
      const { disk, history } = historyOf(1, 1, 2, 2);
      history.adopt(part);
      disk.sync();
      const after = recovered(disk.crash(Math.min(kept, disk.syncing())));
      const [, covered] = after.snapshot.zxid;
      expect(Math.max(covered, after.length)).toBeGreaterThanOrEqual(2);
      for (const counter of [1, 2]) if (counter > covered) expect(after.at(counter)?.epoch).toBe(1);
      if (kept >= disk.syncing()) expect([after.last, after.length]).toEqual([history.last, history.length]);
    }
  }
});

it('a history returns its suffix, or a snapshot if that is compacted', () => {
  const { history } = historyOf(1, 1, 1, 1);
  expect(history.after(3)).toEqual({ snapshot: null, after: 3, transactions: transactions(1) });
  expect(history.after(9)).toEqual({ snapshot: null, after: 4, transactions: [] });
  history.take(snapshot(1, 2));
  expect([history.forgotten, history.after(1).snapshot]).toEqual([0, null]);
  history.take(snapshot(1, 3));
  expect(history.forgotten).toBe(2);
  expect(history.after(1)).toEqual({ snapshot: snapshot(1, 3), after: 3, transactions: transactions(1) });
});
