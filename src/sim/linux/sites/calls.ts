/** The system calls that are sites: those that change a file, or send something to another node. */

import { basename } from 'node:path';
import { frameSeparator, withoutNumbers, type CallFailure, type Site } from '../../../cluster/sites.ts';
import { attempt } from '../../../core/errors.ts';
import { memoized } from '../../../core/memoize.ts';
import { E, has, O } from '../abi.ts';
import { DiskFile } from '../fs/disk-file.ts';
import type { Blocking, Syscall, Thread, Wait } from '../kernel.ts';
import { TcpSocket } from '../net/tcp.ts';
import { UdpSocket } from '../net/udp.ts';
import { threadHold } from '../tracing.ts';
import { runsInterpreter } from './code-file.ts';
import type { ProgramFunction } from './elf-symbols.ts';
import { ownFrames, sourceLines, stoppedRegisters, type Frame, type Registers } from './stack.ts';

/** Returns the site of a call without its stack; null if the call is none. */
type Namer = (thread: Thread, call: string, args: readonly number[]) => Site | null;

/** What `mkstemp` appends. Six small letters are more likely a word. */
const randomSuffix = /(?<=[._-]|tmp)(?![a-z]{6})[A-Za-z\d]{6}$/;

/** Every JVM publishes its counters in such a file, and none reads them back. */
const isJvmCounters = (path: string): boolean => path.includes('/hsperfdata_');

const notOnDisk = /^\/(?:dev|proc|sys|run)\/|^\/?memfd:|^$/;

/** The write to an empty file has a name of its own. It is rare, and would pass for one of the common writes after it. */
function makeFileSite(call: string, path: string, isEmpty: boolean): Site | null {
  if (isJvmCounters(path)) return null;
  const file = withoutNumbers(basename(path).replace(randomSuffix, '#'));
  return {
    kind: call.includes('sync') ? 'sync' : 'write',
    name: `${isEmpty ? 'first ' : ''}${call} ${file}`,
    file,
    isEmpty,
    ...(!notOnDisk.test(path) && { onDisk: { call, path } }),
  };
}

/** Sites are reached again and again, so each is made once. Its long name is then also hashed only once. */
const fileSites = memoized((path: string) => memoized((call: string) => makeFileSite(call, path, false)), 256);
const sendsTo = memoized((port: number): Site => ({ kind: 'message', name: `send to port ${port}` }));
const sendsFrom = memoized((port: number): Site => ({ kind: 'message', name: `send from port ${port}` }));
const sendsDatagram: Site = { kind: 'message', name: 'send a datagram' };

const fileSite = (call: string, path: string, isEmpty = false): Site | null =>
  isEmpty ? makeFileSite(call, path, true) : fileSites(path)(call);

/** Nodes are alike, so the port that was connected to says more about a message than the peer's name. */
function messageSite({ kernel: { owner, host } }: Thread, { socket, accepted }: TcpSocket): Site | null {
  const { remote } = socket;
  const peer = owner.world.find(remote?.address ?? '');
  if (peer === undefined || peer === host || owner.world.holds.roleOf(peer.name) === 'clients') return null;
  return accepted === null ? sendsTo(remote?.port ?? 0) : sendsFrom(socket.own.port);
}

const onDescriptor: Namer = (thread, call, args) => {
  const file = thread.files.find(args[0] ?? -1);
  if (file instanceof DiskFile) return fileSite(call, file.name, call.includes('write') && file.size === 0);
  if (file instanceof UdpSocket) return sendsDatagram;
  return file instanceof TcpSocket ? messageSite(thread, file) : null;
};

const onPath =
  (position: number): Namer =>
  ({ memory }, call, args) =>
    attempt<Site | null>(() => fileSite(call.replace(/at2?$/, ''), memory.readString(args[position] ?? 0)), null);

const onOpen =
  (position: number): Namer =>
  (thread, _call, args) =>
    has(args[position + 1] ?? 0, O.CREAT | O.TRUNC) ? onPath(position)(thread, 'open', args) : null;

const namersByCalls: Readonly<Record<string, Namer>> = {
  'write writev pwrite64 pwritev pwritev2 ftruncate fallocate fsync fdatasync': onDescriptor,
  'sendto sendmsg sendmmsg sendfile': onDescriptor,
  'rename unlink link mkdir rmdir truncate': onPath(0),
  'renameat renameat2 unlinkat linkat mkdirat': onPath(1),
  open: onOpen(0),
  openat: onOpen(1),
  creat: (thread, _call, args) => onPath(0)(thread, 'open', args),
  msync: ({ memory }, call, [address = 0]) => fileSite(call, memory.mappingAt(address)?.name ?? ''),
};
const namers = new Map(
  Object.entries(namersByCalls).flatMap(([calls, namer]) => calls.split(' ').map((call) => [call, namer] as const)),
);

export interface Arrival {
  /** What the thread has to wait for, if it is held. */
  readonly wait: Wait | null;
  readonly failure: CallFailure | undefined;
}

/** A node in the tree of the stacks that have made a call. */
interface Stacks {
  site: Site | null;
  readonly callers: WeakMap<ProgramFunction, Stacks>;
}

const noStacks = (): Stacks => ({ site: null, callers: new WeakMap() });
const stacksOf = new WeakMap<Site, Stacks>();
const isInterpreter = new WeakMap<Thread['process']['program'], boolean>();

function withStack(bare: Site, frames: readonly Frame[]): Site {
  let stacks = stacksOf.getOrInsertComputed(bare, noStacks);
  for (const frame of frames) stacks = stacks.callers.getOrInsertComputed(frame.function, noStacks);
  return (stacks.site ??= {
    ...bare,
    name: `${bare.name} in ${frames.map((frame) => frame.function.name).join(frameSeparator)}`,
  });
}

function reach(thread: Thread, registers: Registers, bare: Site | null): Arrival | null {
  if (bare === null) return null;
  const { owner, host } = thread.kernel;
  const frames = ownFrames(thread, registers);
  const byStack = withStack(bare, frames);
  // A stored schedule may name the stack of an interpreter.
  const usesStack =
    frames.length > 0 &&
    (!isInterpreter.getOrInsertComputed(thread.process.program, () => runsInterpreter(thread)) ||
      owner.world.holds.sites.awaitedAt(host.name).includes(byStack.name));
  const site = usesStack ? byStack : { ...bare, name: `${bare.name} in thread ${withoutNumbers(thread.name)}` };
  let failure: CallFailure | undefined;
  const wait = threadHold(thread, (stop) => {
    failure = owner.world.holds.sites.reach(owner, site, () => sourceLines(frames), stop);
    if (failure !== undefined) host.noteDiskFailure();
  });
  return { wait, failure };
}

/** The site of one request of a call that takes several. `registers` are from the start of that call. */
export const reachOnDescriptor = (thread: Thread, registers: Registers, request: string, fd: number): Arrival | null =>
  thread.kernel.owner.world.holds.sites.isWatched
    ? reach(thread, registers, onDescriptor(thread, request, [fd]))
    : null;

function* after(wait: Wait, call: () => ReturnType<Syscall>): Blocking {
  yield wait;
  const outcome = call() ?? 0;
  return typeof outcome === 'number' ? outcome : yield* outcome;
}

/** Lets a hold stop a thread before the call has any effect, or make the call fail. */
export function withSite(call: string, handler: Syscall): Syscall {
  const namer = namers.get(call);
  if (namer === undefined) return handler;
  return (thread, ...args) => {
    const { owner } = thread.kernel;
    // The registers come first, since reading the program's memory may replace the last stop.
    const arrival = owner.world.holds.sites.isWatched
      ? reach(thread, stoppedRegisters(), namer(thread, call, args))
      : null;
    if (arrival === null) return handler(thread, ...args);
    const { wait, failure } = arrival;
    if (wait !== null) return after(wait, () => handler(thread, ...args));
    if (failure === 'EIO' || failure === 'ENOSPC') {
      const file = call === 'fsync' || call === 'fdatasync' ? thread.files.find(args[0]) : undefined;
      if (file instanceof DiskFile) file.contents.failSync(file);
      return E[failure];
    }
    // The third argument of each call that writes is its number of bytes or buffers.
    if (failure === 'short') args[2] = Math.ceil(args[2] / 2);
    return handler(thread, ...args);
  };
}
