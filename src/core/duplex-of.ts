import { Duplex, type Readable, type Writable } from 'node:stream';

/** Joins two streams into one. Node documents such a pair for `Duplex.from`, but its types allow only web streams. */
export const duplexOf = (readable: Readable, writable: Writable): Duplex =>
  Duplex.from({ readable, writable } as never);
