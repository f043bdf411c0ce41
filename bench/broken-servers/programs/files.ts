/** Files that survive a power cut. */

import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';

export function sync(path: string): void {
  const descriptor = fs.openSync(path, 'r');
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

export function readJson<Value>(path: string, initial: Value): Value {
  return fs.existsSync(path) ? (JSON.parse(fs.readFileSync(path, 'utf8')) as Value) : initial;
}

/** Replaces a file atomically. The new name is durable only after a sync of the directory. */
export function replaceFile(path: string, text: string): void {
  const temporary = `${path}.tmp`;
  fs.writeFileSync(temporary, text);
  sync(temporary);
  fs.renameSync(temporary, path);
}

export function replaceDurably(path: string, text: string): void {
  replaceFile(path, text);
  sync(dirname(path));
}

/** A record of a log: one line with a checksum. */
export function encode(record: unknown): string {
  const text = JSON.stringify(record);
  return `${crc32(text)} ${text}\n`;
}

interface LogContents<Entry> {
  readonly records: Entry[];
  readonly intactBytes: number;
}

/** Returns the records before the first damaged one, and their length in bytes. */
export function readLog<Entry>(path: string): LogContents<Entry> {
  const lines = fs.existsSync(path) ? fs.readFileSync(path, 'utf8').split('\n') : [];
  const records: Entry[] = [];
  let intactBytes = 0;
  for (const line of lines.slice(0, -1)) {
    const text = line.slice(line.indexOf(' ') + 1);
    if (line !== `${crc32(text)} ${text}`) break;
    records.push(JSON.parse(text) as Entry);
    intactBytes += Buffer.byteLength(line) + 1;
  }
  return { records, intactBytes };
}

export interface Log<Entry> {
  /** What the file had when it was opened. */
  readonly recovered: readonly Entry[];
  /** Returns once the record is durable. */
  append(record: Entry): void;
  /** The record is durable only after a later sync of the file. */
  appendUnsynced(record: Entry): void;
  close(): void;
}

/** Opens or creates a log, and cuts off a record that a crash has torn. */
export function openLog<Entry>(path: string, { keepsTornTail = false } = {}): Log<Entry> {
  const { records, intactBytes } = readLog<Entry>(path);
  const descriptor = fs.openSync(path, 'a');
  if (!keepsTornTail) fs.ftruncateSync(descriptor, intactBytes);
  // A killed process may have left records that it never synced, and clients are about to see them.
  fs.fsyncSync(descriptor);
  sync(dirname(path));
  return {
    recovered: records,
    append(record) {
      fs.writeSync(descriptor, encode(record));
      fs.fsyncSync(descriptor);
    },
    appendUnsynced: (record) => void fs.writeSync(descriptor, encode(record)),
    close: () => fs.closeSync(descriptor),
  };
}
