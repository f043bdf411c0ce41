// @module-tag long

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { assertConcurrent, promised, type Schedule } from '../../src/public/concurrency.ts';
import { newId, resultOf } from '../../src/public/system.ts';

const call = () => null;
/** Seats of one show, as the definition of a service says what they promise. */
const seats = {
  operations: {
    book: { arguments: [fc.constantFrom('A1', 'A2')], call },
    cancel: { arguments: [resultOf('book')], call },
    left: { call },
  },
  promise: class {
    bookings = new Map<string, string>();
    book(seat: string) {
      if ([...this.bookings.values()].includes(seat)) throw new Error('taken');
      const id = newId();
      this.bookings.set(id, seat);
      return id;
    }
    cancel(id: string) {
      if (!this.bookings.delete(id)) throw new Error('no such booking');
    }
    left() {
      return 2 - this.bookings.size;
    }
  },
};

/** Keeps bookings in a store that answers later. */
function create(schedule: Schedule, isLocked: boolean) {
  const rows = new Map<string, string>();
  const store = schedule.wrapAll({
    all: () => new Map(rows),
    put: (id: string, seat: string) => void rows.set(id, seat),
    drop: (id: string) => rows.delete(id),
  });
  let last: Promise<unknown> = Promise.resolve();
  let ids = 0;
  const inTurn = <Result>(work: () => Promise<Result>): Promise<Result> => {
    if (!isLocked) return work();
    const done = last.then(work, work);
    last = done.catch(() => undefined);
    return done;
  };
  return {
    book: (seat: string) =>
      inTurn(async () => {
        if ([...(await store.all()).values()].includes(seat)) throw new Error('sorry');
        const id = `b${++ids}`;
        await store.put(id, seat);
        return id;
      }),
    cancel: (id: string) =>
      inTurn(async () => {
        if (!(await store.drop(id))) throw new Error('unknown');
      }),
    left: () => inTurn(async () => 2 - (await store.all()).size),
  };
}

test('an in-process object is checked against the model class of a service', async () => {
  const options = (isLocked: boolean) => ({
    create: (schedule: Schedule) => create(schedule, isLocked),
    ...promised(seats),
    seed: 1,
  });
  await assertConcurrent(options(true));
  await expect(assertConcurrent(options(false))).rejects.toThrow(/p0: book\("A(\d)"\)\n {2}p1: book\("A\1"\)/);
});
