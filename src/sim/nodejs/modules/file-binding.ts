/**
 * The simulated `fs` binding below Node's own `node:fs`, so programs get Node's validation, errors and streams.
 * Asynchronous calls are delayed by the disk's latency.
 */

import realFs, { constants } from 'node:fs';
import type { FileAccess } from '../../../core/program-event.ts';
import { bytesIn } from '../../os/bytes.ts';
import { later, Request } from '../../os/fs/disk-time.ts';
import { isSync } from '../../os/fs/storage.ts';
import type { Call } from '../../os/isolation/callable.ts';
import { bindingOf } from '../../os/isolation/fence.ts';
import { caller } from '../../os/process.ts';
import { fileError, type SystemError } from '../../os/system-error.ts';
import { copying } from './file-copies.ts';
import { descriptorsOf, openFile, openFiles, Output, startSync } from './file-descriptors.ts';
import { files as named } from './file-paths.ts';

const files = { ...named, ...copying };
type Name = keyof typeof files;

/** The syscall names that errors report. Most are the binding's name in lower case. */
const syscalls: Partial<Readonly<Record<Name, string>>> = {
  existsSync: 'access',
  internalModuleStat: 'stat',
  readdir: 'scandir',
  readdirRecursive: 'scandir',
  readFileUtf8: 'open',
  writeFileUtf8: 'open',
  utimes: 'utime',
  futimes: 'futime',
  lutimes: 'lutime',
};
const syscallOf = (name: Name): string => syscalls[name] ?? name.replace(/(?:Sync|Buffer|String).*/, '').toLowerCase();

/** Whether the call's first argument is a file descriptor. */
const isForDescriptor = (name: Name): boolean => name in openFiles || /^f(?:chmod|chown|stat|utimes)$/.test(name);

/** How many leading arguments are paths. Errors report them. */
function pathsOf(name: Name): number {
  if (isForDescriptor(name) || name in copying) return 0;
  return /^(?:copyFile|link|rename|symlink)$/.test(name) ? 2 : 1;
}

const opening = (flags: unknown): FileAccess['verb'] => {
  if (((flags as number) & (constants.O_WRONLY | constants.O_RDWR)) === 0) return 'reads';
  if (((flags as number) & constants.O_APPEND) !== 0) return 'appends to';
  return ((flags as number) & constants.O_TRUNC) === 0 ? 'opens' : 'writes';
};

/** The calls that appear in traces. The others operate on an open file, or change no content. */
const events: Partial<Readonly<Record<Name, (...args: readonly unknown[]) => FileAccess>>> = {
  open: (path, flags) => ({ verb: opening(flags), file: String(path) }),
  readFileUtf8: (path) => ({ verb: 'reads', file: String(path) }),
  writeFileUtf8: (path, _text, flags) => ({ verb: opening(flags), file: String(path) }),
  copyFile: (from, to) => ({ verb: 'copies', from: String(from), file: String(to) }),
  rename: (from, to) => ({ verb: 'renames', from: String(from), file: String(to) }),
  unlink: (path) => ({ verb: 'removes', file: String(path) }),
  rmSync: (path) => ({ verb: 'removes', file: String(path) }),
  fsync: (fd) => ({ verb: 'syncs', file: openFile(fd as number).name }),
  fdatasync: (fd) => ({ verb: 'syncs', file: openFile(fd as number).name }),
  ftruncate: (fd) => ({ verb: 'cuts', file: openFile(fd as number).name }),
};

const nameOf = (path: unknown): string | undefined =>
  path instanceof Uint8Array ? Buffer.from(path).toString() : typeof path === 'string' ? path : undefined;

/** Lets Node throw its own error for an invalid descriptor, which it does before any I/O. */
function checkDescriptor(fd: unknown): void {
  if (!(Number.isInteger(fd) && (fd as number) >= 0)) realFs.readv(fd as number, [], () => undefined);
}

/** The synchronous form of a call. Its errors report paths as the program spelled them. */
function atOnce(name: Name, does = files[name] as Call): Call {
  const eventOf = events[name];
  const syscall = syscallOf(name);
  const paths = pathsOf(name);
  return (...args) => {
    const { world, host } = caller();
    try {
      if (world.tracer !== null && eventOf !== undefined) world.tracer.touches(host, eventOf(...args));
      return does(...args);
    } catch (thrown) {
      const { code, syscall: known, path: found } = thrown as Partial<SystemError>;
      // Not a system error, or one that has its syscall and paths already.
      if (code === undefined || known === undefined) throw thrown;
      if (world.tracer !== null && name.startsWith('write') && (code === 'ENOSPC' || code === 'EIO')) {
        const file = typeof args[0] === 'number' ? openFile(args[0]).name : String(args[0]);
        world.tracer.touches(host, { verb: 'fails to write', file });
      }
      if (known !== '' && (paths === 0 || found === undefined)) throw thrown;
      const [path, dest] = args.slice(0, paths).map(nameOf);
      throw fileError(code, syscall, /^mk[ds]temp$/.test(name) ? `${path}XXXXXX` : path, dest);
    }
  };
}

/** Passing `kUsePromises` instead of a request makes a call return a promise. */
const { kUsePromises, FSReqCallback } = bindingOf('fs') as unknown as { kUsePromises: symbol; FSReqCallback: Call };
const isRequest = (one: unknown): boolean =>
  one instanceof Request || one === kUsePromises || one instanceof FSReqCallback;

/** Writes to stdout and stderr take effect at once. */
const isPrinted = (name: Name, fd: unknown): boolean =>
  /^write(?:Buffers?|String)$/.test(name) &&
  (fd === 1 || fd === 2) &&
  descriptorsOf(caller()).find(fd) instanceof Output;

/** A sync takes its pages when it is called. Its result, also an error, comes from the returned function. */
function beginSync(name: Name, fd: number): () => unknown {
  try {
    return atOnce(name, () => startSync(fd, name === 'fdatasync'))(fd) as () => void;
  } catch (thrown) {
    return () => {
      throw thrown;
    };
  }
}

function syncOrAsync(name: Name): Call {
  const [run, hasDescriptor] = [atOnce(name), isForDescriptor(name)];
  return (...args) => {
    if (hasDescriptor) checkDescriptor(args[0]);
    const request = args.find(isRequest);
    if (request === undefined) return run(...args);
    const printed = isPrinted(name, args[0]) ? run(...args) : undefined;
    const perform = isSync(name) ? beginSync(name, args[0] as number) : (): unknown => printed ?? run(...args);
    // The real `fs` module would continue with the real bindings, which it captured before they were replaced.
    if (request instanceof FSReqCallback) caller().refuse(`the real machine (fs.${name})`);
    const own = request instanceof Request ? request : new Request();
    later(name, perform, own);
    if (own === request) return undefined;
    return new Promise((resolve, reject) => {
      own.oncomplete = (thrown, value) => (thrown === null ? resolve(value) : reject(thrown));
    });
  };
}

const simulated = Object.fromEntries((Object.keys(files) as readonly Name[]).map((name) => [name, syncOrAsync(name)]));

/** The native handle below Node's `FileHandle`. */
function FileHandle(fd: unknown): object {
  const close = (): unknown => asPromise('close', fd);
  return { fd, close, closeSync: () => simulated['close']?.(fd), getAsyncId: () => 0 };
}
const asPromise = (name: Name, ...args: readonly unknown[]): unknown => simulated[name]?.(...args, kUsePromises);

/**
 * Node runs several steps in one native job. Here each step has its own latency, so faults can occur
 * between them.
 */
const job = (steps: (step: typeof asPromise, ...args: readonly unknown[]) => Promise<readonly unknown[]>) =>
  function (this: { run?: () => void; ondone: Call }, ...args: readonly unknown[]): void {
    const done = (...result: readonly unknown[]): void => caller().tick(() => this.ondone(...result), []);
    this.run = () => {
      // The program awaits another promise, so later steps would have none of its lines on their stack.
      const step = caller().world.tracer?.carry(asPromise) ?? asPromise;
      void steps(step, ...args).then((result) => done(null, ...result), done);
    };
  };

/** Classes of Node's binding. */
export const kernelClasses = {
  FileHandle,
  // Given a descriptor and a size, Node does the reading itself.
  ReadFileJob: job(async (step, path, flags) => {
    const fd = await step('open', path, flags, 0o666);
    const [, mode = 0, , , , , , , size] = (await step('fstat', fd, false)) as Float64Array;
    return [undefined, fd, (mode & constants.S_IFMT) === constants.S_IFREG ? size : 0];
  }),
  CpDirJob: job(async (step, from, to, ...options) => {
    await step('mkdir', to, 0o777, false);
    copying.cpSyncCopyDir(from as string, to as string, ...(options as boolean[]));
    return [];
  }),
  WriteFileJob: job(async (step, path, flags, mode, data) => {
    const fd = await step('open', path, flags, mode);
    try {
      let rest = bytesIn(data as ArrayBufferView);
      // After a short write, the next one reports the full disk.
      do rest = rest.subarray((await step('writeBuffers', fd, [rest], null)) as number);
      while (rest.length > 0);
    } finally {
      await step('close', fd);
    }
    return [];
  }),
};

const openFileHandle = async (...args: readonly unknown[]): Promise<object> =>
  FileHandle(await simulated['open']?.(...args));

/** With a promise, Node expects a handle in place of the descriptor. */
function mkstemp(...args: readonly unknown[]): unknown {
  const result = simulated['mkstemp']?.(...args);
  return result instanceof Promise ? result.then(([name, fd]: readonly unknown[]) => [name, FileHandle(fd)]) : result;
}

/** The simulated functions, by their names in Node's binding. */
export const kernel: Readonly<Record<string, Call>> = { ...simulated, openFileHandle, mkstemp };
