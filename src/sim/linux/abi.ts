/** The constants and the encoding of C values on x86-64 Linux. */

import { isUtf8 } from 'node:buffer';
import { allocate } from '../os/posix.ts';

export { getLong } from '../os/code-tables.ts';
export { allocate, E, fail, has, noBytes, O, POLL, resultOf, S, type ErrorName } from '../os/posix.ts';

/** A signal has interrupted the call. It starts again if the handler has `SA_RESTART`. Programs never see this number. */
export const ERESTARTSYS = -512;

export const pageBytes = 4096;
export const pageDown = (address: number): number => Math.floor(address / pageBytes) * pageBytes;
export const pageUp = (address: number): number => Math.ceil(address / pageBytes) * pageBytes;

/** Without the checks of `writeInt32LE`, which cost more than the stores. */
function setInt(bytes: Buffer, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}

export function setLong(bytes: Buffer, at: number, value: number): void {
  setInt(bytes, at, value | 0);
  setInt(bytes, at + 4, Math.floor(value / 2 ** 32) | 0);
}

export function longs(...values: readonly number[]): Buffer {
  const bytes = allocate(8 * values.length);
  for (let i = 0; i < values.length; i++) setLong(bytes, 8 * i, values[i] as number);
  return bytes;
}

export function ints(...values: readonly number[]): Buffer {
  const bytes = allocate(4 * values.length);
  for (let i = 0; i < values.length; i++) setInt(bytes, 4 * i, (values[i] as number) | 0);
  return bytes;
}

export function shorts(...values: readonly number[]): Buffer {
  const bytes = allocate(2 * values.length);
  values.forEach((value, i) => bytes.writeUInt16LE(value & 0xffff, 2 * i));
  return bytes;
}

export const unsignedLong = (value: bigint): Buffer => Buffer.from(BigUint64Array.of(value).buffer);
export const struct = (...fields: readonly Uint8Array[]): Buffer => Buffer.concat(fields);
/** Cuts the fields to `size` bytes, or fills them up with zeros. */
export const padded = (size: number, ...fields: readonly Uint8Array[]): Buffer => Buffer.concat(fields, size);

export const timespec = (ns: number): Buffer => longs(Math.floor(ns / 1e9), ns % 1e9);
export const timeval = (ns: number): Buffer => longs(Math.floor(ns / 1e9), Math.floor((ns % 1e9) / 1000));

/** File names are bytes. Those that are not UTF-8 become lone surrogates, so that they survive the round trip. */
export function decodeName(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  // A name must be the same alone and within a path.
  const parts = bytes.toString('latin1').split('/');
  if (parts.length > 1) return parts.map((part) => decodeName(Buffer.from(part, 'latin1'))).join('/');
  return Array.from(bytes, (byte) => String.fromCharCode(byte < 128 ? byte : 0xdc00 + byte)).join('');
}

export const encodeName = (name: string): Buffer =>
  name.isWellFormed()
    ? Buffer.from(name)
    : struct(...Array.from(name, (one) => Buffer.from(one, one.isWellFormed() ? 'utf8' : 'latin1')));

export const cString = (text: string): Buffer => encodeName(`${text}\0`);

export const PROT = { READ: 1, WRITE: 2, EXEC: 4 } as const;
// prettier-ignore
export const AT = {
  FDCWD: -100, SYMLINK_NOFOLLOW: 0x100, REMOVEDIR: 0x200, EACCESS: 0x200, SYMLINK_FOLLOW: 0x400, NO_AUTOMOUNT: 0x800,
  EMPTY_PATH: 0x1000,
} as const;

// prettier-ignore
export const SIG = {
  QUIT: 3, ABRT: 6, KILL: 9, SEGV: 11, PIPE: 13, ALRM: 14, CHLD: 17, CONT: 18, STOP: 19, TSTP: 20, TTIN: 21, TTOU: 22, URG: 23,
  VTALRM: 26, PROF: 27, WINCH: 28, IO: 29, SYS: 31, RTMIN: 32, RTMAX: 64,
} as const;

/**
 * What every simulated machine reports, whatever the real one has. Runtimes wake a thread for each processor, which costs
 * stops, and two are the fewest on which their threads still race.
 */
export const hardware = { processors: 2, memoryBytes: 2 ** 32, release: '6.1.0' } as const;
