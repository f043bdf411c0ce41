/**
 * Keeps each queue in a file, as a ring of bytes that doubles when a message does not fit. A message is its length in
 * one byte and its text. The header is written last, and commits a change.
 * The bug: a ring that is exactly full seems not to wrap, so it grows without moving the part at its start.
 */

import * as fs from 'node:fs';
import { replaceDurably, sync } from './files.ts';
import { configuration, serve } from './http.ts';

interface Header {
  readonly capacity: number;
  readonly head: number;
  readonly used: number;
}

const { hasBug, directory } = configuration();
const headerBytes = 64;
const initialCapacity = 64;
const pathOf = (key: string) => `${directory}/${key}`;
const encodeHeader = (header: Header) => JSON.stringify(header).padEnd(headerBytes);

function load(key: string): Header & { readonly ring: Buffer } {
  if (!fs.existsSync(pathOf(key))) {
    replaceDurably(pathOf(key), encodeHeader({ capacity: initialCapacity, head: 0, used: 0 }));
  }
  const file = fs.readFileSync(pathOf(key));
  const header = JSON.parse(file.toString('utf8', 0, headerBytes)) as Header;
  return { ...header, ring: Buffer.concat([file.subarray(headerBytes)], header.capacity) };
}

function writeDurably(key: string, position: number, bytes: Buffer): void {
  const descriptor = fs.openSync(pathOf(key), 'r+');
  fs.writeSync(descriptor, bytes, 0, bytes.length, position);
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

const commit = (key: string, header: Header) => writeDurably(key, 0, Buffer.from(encodeHeader(header)));

function grow(key: string): void {
  const { capacity, head, used, ring } = load(key);
  const tail = (head + used) % capacity;
  const wraps = hasBug ? tail < head : tail <= head;
  if (wraps) writeDurably(key, headerBytes + capacity, ring.subarray(0, tail));
  commit(key, { capacity: 2 * capacity, head, used });
}

function enqueue({ key, value }: { key: string; value: number }): void {
  const text = Buffer.from(JSON.stringify(value));
  const message = Buffer.concat([Buffer.of(text.length), text]);
  const before = load(key);
  if (before.used + message.length > before.capacity) grow(key);
  const { capacity, head, used } = load(key);
  const tail = (head + used) % capacity;
  const bytesToEnd = capacity - tail;
  writeDurably(key, headerBytes + tail, message.subarray(0, bytesToEnd));
  if (message.length > bytesToEnd) writeDurably(key, headerBytes, message.subarray(bytesToEnd));
  commit(key, { capacity, head, used: used + message.length });
}

function dequeue({ key }: { key: string }): number | null {
  const { capacity, head, used, ring } = load(key);
  if (used === 0) return null;
  const bytes = Buffer.concat([ring.subarray(head), ring.subarray(0, head)]);
  const length = 1 + bytes.readUInt8(0);
  commit(key, { capacity, head: (head + length) % capacity, used: used - length });
  return length === 1 ? null : (JSON.parse(bytes.toString('utf8', 1, length)) as number);
}

// A killed process may have left changes that it never synced.
for (const name of ['.', ...fs.readdirSync(directory)]) sync(pathOf(name));
serve({ enqueue, dequeue });
