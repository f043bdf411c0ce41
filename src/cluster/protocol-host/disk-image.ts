/** The contents of a node's disk, and how each write changes them. */

import type { Disk, DiskImage, Json } from '../../definitions/protocol.ts';

/** One write, as stored in the write-ahead log: put, append, truncate or trim (the methods of `Disk`). */
export type DiskWrite =
  | readonly ['put', name: string, value: Json]
  | readonly ['append', log: string, record: Json]
  | readonly ['truncate', log: string, length: number]
  | readonly ['trim', log: string, first: number];

interface StoredLog {
  first: number;
  readonly records: Json[];
}

/** The state after a sequence of writes. Values and records are shared with the writer, not copied. */
export interface StoredImage {
  readonly values: Map<string, Json>;
  readonly logs: Map<string, StoredLog>;
}

export function emptyImage(): StoredImage {
  return { values: new Map(), logs: new Map() };
}

export function applyWrite(image: StoredImage, write: DiskWrite): void {
  const [kind, name, argument] = write;
  if (kind === 'put') {
    image.values.set(name, argument);
    return;
  }
  let log = image.logs.get(name);
  if (log === undefined) image.logs.set(name, (log = { first: 0, records: [] }));
  switch (kind) {
    case 'append':
      log.records.push(argument);
      return;
    case 'truncate':
      log.records.length = Math.max(0, Math.min(log.records.length, argument - log.first));
      log.first = Math.min(log.first, argument);
      return;
    case 'trim':
      if (argument <= log.first) return;
      log.records.splice(0, argument - log.first);
      log.first = argument;
      return;
  }
}

/** The writing methods of `disk`, which pass each write to `note` first. */
export const notingWrites = (disk: Disk, note: (write: DiskWrite) => void): Omit<Disk, 'sync'> => ({
  put(name, value) {
    note(['put', name, value]);
    disk.put(name, value);
  },
  append(log, record) {
    note(['append', log, record]);
    disk.append(log, record);
  },
  truncate(log, length) {
    note(['truncate', log, length]);
    disk.truncate(log, length);
  },
  trim(log, first) {
    note(['trim', log, first]);
    disk.trim(log, first);
  },
});

export function imageOf(writes: readonly DiskWrite[]): StoredImage {
  const image = emptyImage();
  for (const write of writes) applyWrite(image, write);
  return image;
}

/** The shortest sequence of writes that turns an empty disk into `image`. */
export function* writesOf(image: DiskImage): Generator<DiskWrite> {
  for (const [name, value] of image.values) yield ['put', name, value];
  for (const [name, log] of image.logs) {
    yield ['trim', name, log.first];
    for (const record of log.records) yield ['append', name, record];
  }
}

/** A copy that later writes don't affect. */
export const snapshot = (image: StoredImage): DiskImage => copyOf(image);

/** A mutable copy. */
export function copyOf(image: DiskImage): StoredImage {
  return {
    values: new Map(image.values),
    logs: new Map([...image.logs].map(([name, log]) => [name, { first: log.first, records: [...log.records] }])),
  };
}
