/** `poll`, `select` and epoll. */

import { allocate, E, fail, has, longs, O, POLL, timespec, timeval } from './abi.ts';
import { deadlineAfter, deadlineAfterMs } from './clocks.ts';
import type { Blocking, Kernel, Syscalls, Thread } from './kernel.ts';
import { OpenFile } from '../os/descriptors.ts';
import { deliverable, maskDuringCall } from './signals.ts';

const [POLLRDNORM, POLLWRNORM] = [0x40, 0x100];
const epollEventBytes = 12;
const EPOLL = { CTL_ADD: 1, CTL_DEL: 2, CTL_MOD: 3, EXCLUSIVE: 1 << 28, ONESHOT: 1 << 30, ET: 1 << 31 } as const;

/** Errors and hang-ups are reported even if nobody asks for them. */
export function eventsOf(file: OpenFile, wanted: number): number {
  const events = file.poll();
  const aliases = (has(events, POLL.IN) ? POLLRDNORM : 0) | (has(events, POLL.OUT) ? POLLWRNORM : 0);
  return (events | aliases) & (wanted | POLL.ERR | POLL.HUP);
}

/** Returns false if a signal has interrupted the wait. These calls are never restarted. */
function* until(thread: Thread, isReady: () => boolean, deadlineNs: number): Blocking<boolean> {
  if (isReady()) return true;
  if (deadlineNs <= thread.kernel.nowNs) return deliverable(thread) === undefined;
  return (yield { isReady, deadlineNs }) !== 'signal';
}

function* poll(thread: Thread, address: number, count: number, deadlineNs: number): Blocking {
  const { files, memory } = thread;
  if (count < 0 || count > files.limit) return E.EINVAL;
  const entries = memory.read(address, 8 * count);
  const update = (): number => {
    let ready = 0;
    for (let at = 0; at < entries.length; at += 8) {
      const fd = entries.readInt32LE(at);
      const file = files.find(fd);
      const events = fd < 0 ? 0 : file === undefined ? POLL.NVAL : eventsOf(file, entries.readUInt16LE(at + 4));
      entries.writeUInt16LE(events, at + 6);
      if (events !== 0) ready++;
    }
    return ready;
  };
  const isDone = yield* until(thread, () => update() > 0, deadlineNs);
  const ready = update();
  memory.write(address, entries);
  return isDone ? ready : E.EINTR;
}

const selectEvents = [POLL.IN | POLL.HUP | POLL.ERR, POLL.OUT | POLL.ERR, POLL.PRI];

/** `addresses`: the sets for reading, writing and exceptions. */
function* select(thread: Thread, count: number, addresses: readonly number[], deadlineNs: number): Blocking {
  const { files, memory } = thread;
  if (count < 0) return E.EINVAL;
  // Programs pass their limit of descriptors, with sets that are much smaller.
  const size = 8 * Math.ceil(Math.min(count, files.capacity) / 64);
  const watched = addresses.flatMap((address, set) => {
    const bits = address === 0 ? [] : [...memory.read(address, size)];
    const fds = bits.flatMap((byte, i) =>
      byte === 0 ? [] : [0, 1, 2, 3, 4, 5, 6, 7].filter((bit) => has(byte, 1 << bit)).map((bit) => 8 * i + bit),
    );
    return fds.filter((fd) => fd < count).map((fd) => ({ fd, set, file: files.get(fd) }));
  });
  const isReady = ({ file, set }: (typeof watched)[number]): boolean => has(file.poll(), selectEvents[set] as number);
  if (!(yield* until(thread, () => watched.some(isReady), deadlineNs))) return E.EINTR;
  const ready = watched.filter(isReady);
  for (const [set, address] of addresses.entries()) {
    const bits = Buffer.alloc(size);
    for (const { fd } of ready.filter((one) => one.set === set))
      bits[fd >> 3] = (bits[fd >> 3] as number) | (1 << (fd & 7));
    memory.writeOptional(address, bits);
  }
  return ready.length;
}

/** Runs a call with a pointer to a timeout, in which Linux leaves the remaining time. */
function* counting(
  thread: Thread,
  timeoutAt: number,
  unitNs: number,
  call: (deadlineNs: number) => Blocking,
): Blocking {
  const { kernel, memory } = thread;
  // `select` takes microseconds beyond a second.
  const excessS = unitNs === 1 || timeoutAt === 0 ? 0 : Math.max(0, Math.floor(memory.readLong(timeoutAt + 8) / 1e6));
  if (excessS > 0)
    memory.write(timeoutAt, longs(memory.readLong(timeoutAt) + excessS, memory.readLong(timeoutAt + 8) % 1e6));
  const deadlineNs = deadlineAfter(thread, timeoutAt, unitNs);
  const result = yield* call(deadlineNs);
  if (timeoutAt !== 0)
    memory.write(timeoutAt, (unitNs === 1 ? timespec : timeval)(Math.max(0, deadlineNs - kernel.nowNs)));
  return result;
}

interface Interest {
  readonly file: OpenFile;
  /** 0 after a one-shot event. */
  events: number;
  data: Buffer;
  /** The file's edges when it was last reported. */
  reportedEdges: number;
  /** It is on the ready list, where it keeps its position. */
  isQueued: boolean;
  readonly onEdge: (events: number) => void;
}

function readyEvents({ file, events, reportedEdges }: Interest): number {
  const ready = events === 0 || file.isClosed ? 0 : eventsOf(file, events);
  return has(events, EPOLL.ET) && file.edges(events) === reportedEdges ? 0 : ready;
}

class Epoll extends OpenFile {
  readonly #interests = new Set<Interest>();
  /** The same, by file and descriptor. */
  readonly byFile = new WeakMap<OpenFile, Map<number, Interest>>();
  /** Those whose files may become ready without an edge. */
  #polled: Interest[] = [];
  /** Those that may be ready, in the order of their edges. Reported ones go to the end, so that a small buffer starves none. */
  #ready: Interest[] = [];

  constructor(kernel: Kernel) {
    super(kernel.newInode(0o600), O.RDWR, 'anon_inode:[eventpoll]');
  }
  override poll(): number {
    for (const interest of this.#polled) if (readyEvents(interest) !== 0) this.#enqueue(interest);
    while (this.#ready.length > 0) {
      if (readyEvents(this.#ready[0] as Interest) !== 0) return POLL.IN;
      this.#dequeue();
    }
    return 0;
  }
  override edges(): number {
    return [...this.#interests].reduce((sum, { file, events }) => sum + file.edges(events), 0);
  }
  add(file: OpenFile, events: number, data: Buffer): Interest {
    const onEdge = (changed: number): void => {
      if (file.isClosed) this.remove(interest);
      else if (has(interest.events, changed) || (file.notifiesAlways && readyEvents(interest) !== 0))
        this.#enqueue(interest);
    };
    const interest: Interest = { file, events, data, reportedEdges: -1, isQueued: false, onEdge };
    this.#interests.add(interest);
    if (!file.notifiesAlways) this.#polled.push(interest);
    if (readyEvents(interest) !== 0) this.#enqueue(interest);
    file.watchers.add(onEdge);
    return interest;
  }
  remove(interest: Interest): void {
    this.#interests.delete(interest);
    interest.file.watchers.delete(interest.onEdge);
    if (interest.isQueued) this.#ready = this.#ready.filter((other) => other !== interest);
    if (!interest.file.notifiesAlways) this.#polled = this.#polled.filter((other) => other !== interest);
  }
  #enqueue(interest: Interest): void {
    if (!interest.isQueued) this.#ready.push(interest);
    interest.isQueued = true;
  }
  #dequeue(): Interest {
    const interest = this.#ready.shift() as Interest;
    interest.isQueued = false;
    return interest;
  }
  protected override close(): void {
    for (const interest of this.#interests) this.remove(interest);
  }
  watches(other: OpenFile): boolean {
    return [...this.#interests].some(({ file }) => file === other || (file instanceof Epoll && file.watches(other)));
  }
  /** Writes an array of `struct epoll_event`, and returns its length. */
  collect({ memory }: Thread, address: number, most: number): number {
    if (this.poll() === 0) return 0;
    const bytes = allocate(epollEventBytes * Math.min(most, this.#ready.length));
    let count = 0;
    for (let left = this.#ready.length; left > 0 && count < most; left--) {
      const interest = this.#dequeue();
      const events = readyEvents(interest);
      if (events === 0) continue;
      bytes.set(interest.data, bytes.writeInt32LE(events, epollEventBytes * count++));
      interest.reportedEdges = interest.file.edges(interest.events);
      if (has(interest.events, EPOLL.ONESHOT)) interest.events = 0;
      else if (!has(interest.events, EPOLL.ET)) this.#enqueue(interest);
    }
    const length = epollEventBytes * count;
    memory.write(address, length === bytes.length ? bytes : bytes.subarray(0, length));
    return count;
  }
}

/** The epoll descriptor that the thread is likely to poll, if nothing is ready there; otherwise -1. */
export function emptyEpollOf({ files, polledFd }: Thread): number {
  const file = polledFd < 0 ? undefined : files.find(polledFd);
  return file instanceof Epoll && file.poll() === 0 ? polledFd : -1;
}

function* blockOn(epoll: Epoll, thread: Thread, at: number, most: number, deadlineNs: number): Blocking {
  const { process } = thread;
  // Unlike `poll`, it also fails if the process is stopped and continued.
  const { stops } = process;
  const wakeup = yield { isReady: () => process.stops !== stops || epoll.poll() !== 0, deadlineNs };
  return wakeup === 'signal' || process.stops !== stops ? E.EINTR : epoll.collect(thread, at, most);
}

function epollWait(
  thread: Thread,
  fd: number,
  at: number,
  most: number,
  deadlineNs: number,
  maskAt = 0,
): number | Blocking {
  const epoll = thread.files.getAs(fd, Epoll, 'EINVAL');
  if (most <= 0) return E.EINVAL;
  maskDuringCall(thread, maskAt);
  const count = epoll.collect(thread, at, most);
  if (count > 0) return count;
  if (deadlineNs > thread.kernel.nowNs) return blockOn(epoll, thread, at, most, deadlineNs);
  thread.polledFd = fd;
  return deliverable(thread) === undefined ? 0 : E.EINTR;
}

export const pollCalls: Syscalls = {
  poll: (thread, at, count, ms) => poll(thread, at, count, deadlineAfterMs(thread, ms)),
  ppoll(thread, at, count, timeoutAt, maskAt) {
    maskDuringCall(thread, maskAt);
    return counting(thread, timeoutAt, 1, (deadlineNs) => poll(thread, at, count, deadlineNs));
  },
  select: (thread, count, readAt, writeAt, exceptAt, timeoutAt) =>
    counting(thread, timeoutAt, 1000, (deadlineNs) => select(thread, count, [readAt, writeAt, exceptAt], deadlineNs)),
  pselect6(thread, count, readAt, writeAt, exceptAt, timeoutAt, maskPointerAt) {
    if (maskPointerAt !== 0) maskDuringCall(thread, thread.memory.readLong(maskPointerAt));
    return counting(thread, timeoutAt, 1, (deadlineNs) =>
      select(thread, count, [readAt, writeAt, exceptAt], deadlineNs),
    );
  },
  epoll_create: ({ kernel, files }, size) => (size <= 0 ? E.EINVAL : files.add(new Epoll(kernel))),
  epoll_create1: ({ kernel, files }, flags) =>
    has(flags, ~O.CLOEXEC) ? E.EINVAL : files.add(new Epoll(kernel), flags),
  epoll_ctl({ files, memory }, epollFd, operation, fd, at) {
    const [file, epoll] = [files.get(fd), files.getAs(epollFd, Epoll, 'EINVAL')];
    if (!file.isPollable) return E.EPERM;
    if (file === epoll || operation < EPOLL.CTL_ADD || operation > EPOLL.CTL_MOD) return E.EINVAL;
    if (file instanceof Epoll && file.watches(epoll)) return E.ELOOP;
    const byFd = epoll.byFile.get(file) ?? new Map<number, Interest>();
    const known = byFd.get(fd);
    if (operation === EPOLL.CTL_ADD && known !== undefined) return E.EEXIST;
    const event = operation === EPOLL.CTL_DEL ? null : memory.read(at, epollEventBytes);
    const events = (event?.readInt32LE() ?? 0) | POLL.ERR;
    if (operation === EPOLL.CTL_MOD && has(events | (known?.events ?? 0), EPOLL.EXCLUSIVE)) return E.EINVAL;
    if (operation !== EPOLL.CTL_ADD) epoll.remove(known ?? fail('ENOENT'));
    byFd.delete(fd);
    if (event === null) return 0;
    const interest = epoll.add(file, events, event.subarray(4));
    epoll.byFile.set(file, byFd.set(fd, interest));
    return 0;
  },
  epoll_wait: (thread, fd, at, most, ms) => epollWait(thread, fd, at, most, deadlineAfterMs(thread, ms)),
  epoll_pwait: (thread, fd, at, most, ms, maskAt) =>
    epollWait(thread, fd, at, most, deadlineAfterMs(thread, ms), maskAt),
  epoll_pwait2: (thread, fd, at, most, timeoutAt, maskAt) =>
    epollWait(thread, fd, at, most, deadlineAfter(thread, timeoutAt), maskAt),
};
