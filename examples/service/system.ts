/** Tells Clew how to start the service, which operations clients can call, and how they should behave. */

import * as fc from 'fast-check';
import { defineSystem, newId, resultOf } from 'clew/system';

const seat = fc.constantFrom('A1', 'A2', 'A3');
const person = fc.constantFrom('anna', 'ben');

export const system = defineSystem({
  name: 'my-system',
  // One server: this service does not share its files with others.
  sizes: [1],
  // maxClockSkewMs: 500, // limits the fault `clock`, which may expire sessions and keys early
  port: 8080,
  run: () => ({ command: ['node', `${import.meta.dirname}/service.ts`] }),
  each: 'show',
  operations: {
    book: {
      arguments: [seat, person],
      call: ({ post, show }, seat, person) => post(`/shows/${show}/bookings`, { seat, person }),
    },
    cancel: { arguments: [resultOf('book')], call: ({ del, show }, id) => del(`/shows/${show}/bookings/${id}`) },
    free: { call: ({ get, show }) => get(`/shows/${show}/free`) },
  },
  // The model: what the service should return if clients called it one at a time.
  promise: class {
    bookings = new Map<string, { seat: string; person: string }>();
    book(seat: string, person: string) {
      if ([...this.bookings.values()].some((booking) => booking.seat === seat)) throw new Error('taken');
      const id = newId();
      this.bookings.set(id, { seat, person });
      return id;
    }
    cancel(id: string) {
      if (!this.bookings.delete(id)) throw new Error('no such booking');
    }
    free() {
      return 3 - this.bookings.size;
    }
  },
});
