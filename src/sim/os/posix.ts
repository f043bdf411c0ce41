/** The errors and flags of the POSIX layer. Flags have the values of Linux on x86-64; other runtimes translate theirs. */

import { constants } from 'node:os';

const numbers = { ...constants.errno, ESOCKTNOSUPPORT: 94 };
export type ErrorName = keyof typeof numbers;

/** Error numbers as system calls return them: negative. */
export const E = Object.fromEntries(Object.entries(numbers).map(([name, number]) => [name, -number])) as Readonly<
  Record<ErrorName, number>
>;

/** Reused, because a stack trace costs more than a system call. Runtimes must not pass them on to programs. */
const errors = Object.fromEntries(
  Object.keys(E).map((code) => [code, Object.assign(new Error(code), { code, syscall: '' }) as Error]),
) as Readonly<Record<ErrorName, Error>>;

/** Ends the current system call with an error. */
export function fail(code: ErrorName): never {
  throw errors[code];
}

/** The result of a call that has thrown, by `fail` or in the simulated disk. Rethrows anything else. */
export function resultOf(thrown: unknown): number {
  const { code } = thrown as { readonly code?: unknown };
  if (typeof code === 'string' && code in E) return E[code as ErrorName];
  throw thrown;
}

export const noBytes: Buffer = Buffer.alloc(0);
/**
 * Uninitialized bytes, which the caller has to fill. In a program's turn, `Buffer.allocUnsafe` gives up Node's pool for zeroed
 * memory, which costs a `calloc` and a finalizer each time.
 */
export const allocate: (length: number) => Buffer = Buffer.allocUnsafe.bind(Buffer);
export const has = (flags: number, bits: number): boolean => (flags & bits) !== 0;

// prettier-ignore
export const O = {
  RDONLY: 0, WRONLY: 1, RDWR: 2, ACCMODE: 3, CREAT: 0x40, EXCL: 0x80, NOCTTY: 0x100, TRUNC: 0x200, APPEND: 0x400,
  NONBLOCK: 0x800, DSYNC: 0x1000, ASYNC: 0x2000, DIRECT: 0x4000, LARGEFILE: 0x8000, DIRECTORY: 0x10000,
  NOFOLLOW: 0x20000, NOATIME: 0x40000, CLOEXEC: 0x80000, SYNC: 0x100000, PATH: 0x200000, TMPFILE: 0x400000,
} as const;

// prettier-ignore
export const S = {
  IFMT: 0o170000, IFSOCK: 0o140000, IFLNK: 0o120000, IFREG: 0o100000, IFBLK: 0o60000, IFDIR: 0o40000,
  IFCHR: 0o20000, IFIFO: 0o10000, ISUID: 0o4000, ISGID: 0o2000, ISVTX: 0o1000,
} as const;

export const POLL = { IN: 1, PRI: 2, OUT: 4, ERR: 8, HUP: 0x10, NVAL: 0x20, RDHUP: 0x2000 } as const;
