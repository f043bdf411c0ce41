/**
 * The kernel of a simulated machine, below Node's own `node:fs`: programs get that module with its checks, its errors and its streams. Calls
 * that come with a request take the time of a disk.
 */

import realFs, { constants } from 'node:fs';
import type { Call } from '../callable.ts';
import { bindingOf } from '../fence.ts';
import { caller } from '../process.ts';
import { fileError, type SystemError } from '../system-error.ts';
import { later, Request } from './disk-time.ts';
import { copying } from './file-copies.ts';
import { files as named } from './files.ts';
import { accessOf, openFile } from './open-files.ts';

interface Operation {
  /** Errors have the kernel's name for it. */
  readonly syscall: string;
  /** So many of the arguments are paths, which errors have, too. */
  readonly paths: 0 | 1 | 2;
  /** The position of the request among the arguments; null for calls that always return at once. */
  readonly request: number | null;
}

const operation = (syscall: string, paths: Operation['paths'], request: number | null = null): Operation => ({
  ...{ syscall, paths, request },
});

const files = { ...named, ...copying };
type Name = keyof typeof files;

const operations: Readonly<Record<Name, Operation>> = {
  access: operation('access', 1, 2),
  chmod: operation('chmod', 1, 2),
  chown: operation('chown', 1, 3),
  close: operation('close', 0, 1),
  copyFile: operation('copyfile', 2, 3),
  cpSyncCheckPaths: operation('cp', 0),
  cpSyncCopyDir: operation('cp', 0),
  cpSyncOverrideFile: operation('cp', 0),
  existsSync: operation('access', 1),
  fchmod: operation('fchmod', 0, 2),
  fchown: operation('fchown', 0, 3),
  fdatasync: operation('fdatasync', 0, 1),
  fstat: operation('fstat', 0, 2),
  fsync: operation('fsync', 0, 1),
  ftruncate: operation('ftruncate', 0, 2),
  futimes: operation('futime', 0, 3),
  internalModuleStat: operation('stat', 1),
  lchown: operation('lchown', 1, 3),
  link: operation('link', 2, 2),
  lstat: operation('lstat', 1, 2),
  lutimes: operation('lutime', 1, 3),
  mkdir: operation('mkdir', 1, 3),
  mkdtemp: operation('mkdtemp', 1, 2),
  open: operation('open', 1, 3),
  read: operation('read', 0, 5),
  readBuffers: operation('read', 0, 3),
  readFileUtf8: operation('open', 1),
  readdir: operation('scandir', 1, 3),
  readdirRecursive: operation('scandir', 1, 3),
  readlink: operation('readlink', 1, 2),
  realpath: operation('realpath', 1, 2),
  rename: operation('rename', 2, 2),
  rmSync: operation('rm', 1),
  rmdir: operation('rmdir', 1, 1),
  stat: operation('stat', 1, 2),
  statfs: operation('statfs', 1, 2),
  symlink: operation('symlink', 2, 3),
  unlink: operation('unlink', 1, 1),
  utimes: operation('utime', 1, 3),
  writeBuffer: operation('write', 0, 5),
  writeBuffers: operation('write', 0, 3),
  writeFileUtf8: operation('open', 1),
  writeString: operation('write', 0, 4),
};

const opening = (flags: unknown): string => {
  if (accessOf(flags as number) === constants.O_RDONLY) return 'reads';
  if (((flags as number) & constants.O_APPEND) !== 0) return 'appends to';
  return ((flags as number) & constants.O_TRUNC) === 0 ? 'opens' : 'writes';
};

/** The calls that traces show. The others go on with an open file, or change no content. */
const events: Partial<Readonly<Record<Name, (...given: readonly unknown[]) => string>>> = {
  open: (path, flags) => `${opening(flags)} ${String(path)}`,
  readFileUtf8: (path) => `reads ${String(path)}`,
  writeFileUtf8: (path, _text, flags) => `${opening(flags)} ${String(path)}`,
  copyFile: (from, to) => `copies ${String(from)} to ${String(to)}`,
  rename: (from, to) => `renames ${String(from)} to ${String(to)}`,
  unlink: (path) => `removes ${String(path)}`,
  rmSync: (path) => `removes ${String(path)}`,
  ftruncate: (fd) => `cuts ${openFile(fd as number).name}`,
};

const nameOf = (path: unknown): string | undefined =>
  path instanceof Uint8Array ? Buffer.from(path).toString() : typeof path === 'string' ? path : undefined;

/** Node complains of what is none before it reads anything. */
function checkDescriptor(fd: unknown): void {
  if (!(Number.isInteger(fd) && (fd as number) >= 0)) realFs.readv(fd as number, [], () => undefined);
}

/** Errors name files as the program did. */
function atOnce(name: Name): Call {
  const { syscall, paths } = operations[name];
  const [does, eventOf] = [files[name] as Call, events[name]];
  return (...given) => {
    const { world, host } = caller();
    try {
      if (world.ear !== null && eventOf !== undefined) world.ear.touches(host, eventOf(...given));
      return does(...given);
    } catch (thrown) {
      const { code, syscall: known, path: found } = thrown as Partial<SystemError>;
      // No error of the kernel, or one that has its names already.
      if (code === undefined || known === undefined) throw thrown;
      if (known !== '' && (paths === 0 || found === undefined)) throw thrown;
      const [path, dest] = given.slice(0, paths).map(nameOf);
      throw fileError(code, syscall, path, dest);
    }
  };
}

/** In place of a request, this asks for a promise. */
const { kUsePromises } = bindingOf('fs') as unknown as { readonly kUsePromises: symbol };

/** What the program prints is there at once. */
const isPrinted = (name: Name, fd: unknown): boolean =>
  /^write(?:Buffers?|String)$/.test(name) && (fd === 1 || fd === 2) && openFile(fd).isShown;

function asAsked(name: Name): Call {
  const { request: place, paths } = operations[name];
  const run = atOnce(name);
  const isForDescriptor = paths === 0 && !name.startsWith('cp');
  return (...given) => {
    if (isForDescriptor) checkDescriptor(given[0]);
    const request = place === null ? undefined : given[place];
    if (request === undefined) return run(...given);
    const printed = isPrinted(name, given[0]) ? run(...given) : undefined;
    const perform = (): unknown => printed ?? run(...given);
    // The real module would go on with the kernel's functions, which it took before they were replaced.
    if (!(request instanceof Request) && request !== kUsePromises) caller().refuse(`the real machine (fs.${name})`);
    const own = request instanceof Request ? request : new Request();
    later(name, perform, own);
    if (own === request) return undefined;
    return new Promise((resolve, reject) => {
      own.oncomplete = (thrown, value) => (thrown === null ? resolve(value) : reject(thrown));
    });
  };
}

const simulated = Object.fromEntries((Object.keys(operations) as readonly Name[]).map((name) => [name, asAsked(name)]));

/** What Node's `FileHandle` stands on. */
function FileHandle(fd: unknown): object {
  const close = (): unknown => promised('close', fd);
  return { fd, close, closeSync: () => simulated['close']?.(fd), getAsyncId: () => 0 };
}
const promised = (name: Name, ...given: readonly unknown[]): unknown => simulated[name]?.(...given, kUsePromises);

/** Later versions of Node hand several steps to the kernel at once. Here each takes its own time, and faults come between them. */
const job = (steps: (...given: readonly unknown[]) => Promise<readonly unknown[]>) =>
  function (this: { run?: () => void; ondone: Call }, ...given: readonly unknown[]): void {
    const done = (...result: readonly unknown[]): void => caller().tick(() => this.ondone(...result), []);
    this.run = () => void steps(...given).then((result) => done(null, ...result), done);
  };

/** Classes of Node's binding. */
export const kernelClasses = {
  FileHandle,
  // With a descriptor and a size, Node reads on by itself.
  ReadFileJob: job(async (path, flags) => {
    const fd = await promised('open', path, flags, 0o666);
    const [, mode = 0, , , , , , , size] = (await promised('fstat', fd, false)) as Float64Array;
    return [undefined, fd, (mode & constants.S_IFMT) === constants.S_IFREG ? size : 0];
  }),
  CpDirJob: job(async (from, to, ...options) => {
    await promised('mkdir', to, 0o777, false);
    copying.cpSyncCopyDir(from as string, to as string, ...(options as boolean[]));
    return [];
  }),
  WriteFileJob: job(async (path, flags, mode, data) => {
    const fd = await promised('open', path, flags, mode);
    try {
      await promised('writeBuffers', fd, [data], null);
    } finally {
      await promised('close', fd);
    }
    return [];
  }),
};

const openFileHandle = async (...given: readonly unknown[]): Promise<object> =>
  FileHandle(await simulated['open']?.(...given));

/** By the names in Node's binding. */
export const kernel: Readonly<Record<string, Call>> = { ...simulated, openFileHandle };
