/** Random bytes, integers and UUIDs from the seeded PRNG. */

import realCrypto from 'node:crypto';
import { types } from 'node:util';
import { bytesIn } from '../../../os/bytes.ts';
import type { Call } from '../../../os/isolation/callable.ts';
import { caller } from '../../../os/process.ts';
import { throwOrRefuse, drawBytes, fill } from './prng.ts';

function identifier(bytes: Buffer, uuidVersion: number): string {
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | (uuidVersion << 4);
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function randomUUID(options?: object): string {
  // Let Node throw its own error for invalid arguments.
  if (options !== undefined) realCrypto.randomUUID(options);
  return identifier(drawBytes(16), 4);
}

/** Begins with the time, in ms. */
function randomUUIDv7(): string {
  const bytes = drawBytes(16);
  bytes.writeUIntBE(Date.now(), 0, 6);
  return identifier(bytes, 7);
}

/** The simulated delay before a callback is called. */
const takesUs = 20;

/** Returns the value, or passes it to a callback. */
function give(make: () => unknown, done: unknown, nothing: null | undefined): unknown {
  if (done === undefined) return make();
  // Let Node throw its own error.
  if (typeof done !== 'function') (realCrypto.randomBytes as Call)(0, done);
  caller().awaits(takesUs, 'crypto', () => (done as Call)(nothing, make()));
  return undefined;
}

function randomInt(first: number, second?: unknown, third?: unknown): unknown {
  const hasBoth = typeof second === 'number';
  const [low, high] = hasBoth ? [first, second] : [0, first];
  const done = hasBoth ? third : second;
  // Node says what is wrong with them.
  if (!Number.isSafeInteger(low) || !Number.isSafeInteger(high) || high <= low) realCrypto.randomInt(low, high);
  return give(() => low + Math.floor(caller().random.next() * (high - low)), done, undefined);
}

function randomBytes(size: number, done?: unknown): unknown {
  if (!Number.isInteger(size) || size < 0 || size >= 2 ** 31) realCrypto.randomBytes(size);
  return give(() => drawBytes(size), done, null);
}

const realFill = realCrypto.randomFillSync as Call;

/** The part of the buffer to fill. `offset` and `size` count elements. */
function placeOf(given: unknown, offset: unknown = 0, size?: unknown): Uint8Array {
  if (!ArrayBuffer.isView(given) && !types.isAnyArrayBuffer(given)) realFill(given);
  const bytes = bytesIn(given as ArrayBufferView);
  const each = (given as { readonly BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1;
  const begin = Number(offset) * each;
  const end = size === undefined ? bytes.length : begin + Number(size) * each;
  const isInside = typeof offset === 'number' && begin >= 0 && begin <= end && end <= bytes.length;
  if (!isInside) throwOrRefuse(() => realFill(given, offset, size), 'filling such a part');
  return bytes.subarray(begin, end);
}

function randomFillSync(given: unknown, offset?: unknown, size?: unknown): unknown {
  fill(placeOf(given, offset, size));
  return given;
}

function randomFill(given: unknown, ...rest: readonly unknown[]): unknown {
  const done = rest.at(-1);
  // Let Node throw its own error for the missing callback.
  if (typeof done !== 'function') return (realCrypto.randomFill as Call)(given, ...rest);
  const place = placeOf(given, ...rest.slice(0, -1));
  return give(() => (fill(place), given), done, null);
}

/** The most that `getRandomValues` fills in one call. */
const bytesMax = 65_536;

function getRandomValues(given: ArrayBufferView): ArrayBufferView {
  const isRight =
    types.isTypedArray(given) && !given.constructor.name.includes('Float') && given.byteLength <= bytesMax;
  return isRight ? fill(given) : realCrypto.getRandomValues(given as Uint8Array<ArrayBuffer>);
}

export const random = {
  randomUUID,
  randomUUIDv7,
  randomInt,
  randomBytes,
  randomFill,
  randomFillSync,
  getRandomValues,
  pseudoRandomBytes: randomBytes,
  prng: randomBytes,
  rng: randomBytes,
};
