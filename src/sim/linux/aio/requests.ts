/**
 * The requests of kernel AIO. As on Linux, only syncs, polls and I/O with `O_DIRECT` go on after `io_submit` has returned.
 * Other reads and writes are done within that call.
 */

import type { OpenFile } from '../../os/descriptors.ts';
import { E, ERESTARTSYS, fail, getLong, has, ints, O, resultOf } from '../abi.ts';
import { DiskFile } from '../fs/disk-file.ts';
import { gather, read, readVectors, RWF, scatter, syncWritten, totalLength, write, type Vectors } from '../io.ts';
import type { Blocking, Thread } from '../kernel.ts';
import { EventFile } from '../pipes.ts';
import { eventsOf } from '../poll.ts';
import { reachOnDescriptor, type Arrival } from '../sites/calls.ts';
import type { Registers } from '../sites/stack.ts';
import { callStep, traceFile } from '../tracing.ts';
import type { AioContext } from './context.ts';

/** By the number of `IOCB_CMD_…`. */
const operations = ['read', 'write', 'fsync', 'fdatasync', undefined, 'poll', undefined, 'read', 'write'] as const;
const IOCB_CMD_PREADV = 7;
const IOCB_FLAG_RESFD = 1;
/** The offset of `aio_key`, which the kernel sets to 0. */
export const keyAt = 8;

/** `struct iocb`. */
function readControlBlock({ memory }: Thread, address: number) {
  const bytes = memory.read(address, 64);
  if (getLong(bytes, 48) !== 0 || getLong(bytes, 32) < 0) fail('EINVAL');
  const opcode = bytes.readUInt16LE(16);
  return {
    data: bytes.subarray(0, 8),
    flags: bytes.readInt32LE(12),
    operation: operations[opcode],
    isVectored: opcode >= IOCB_CMD_PREADV,
    fd: bytes.readInt32LE(20),
    buffer: getLong(bytes, 24),
    length: getLong(bytes, 32),
    offset: getLong(bytes, 40),
    eventFd: has(bytes.readInt32LE(56), IOCB_FLAG_RESFD) ? bytes.readInt32LE(60) : null,
  };
}

type ControlBlock = ReturnType<typeof readControlBlock>;

interface Work {
  readonly isAsynchronous: boolean;
  readonly start: () => number | Blocking;
}

function* poll(file: OpenFile, events: number): Blocking {
  if (eventsOf(file, events) === 0) yield { isReady: () => eventsOf(file, events) !== 0 };
  return eventsOf(file, events);
}

function* readDirect(thread: Thread, file: DiskFile, vectors: Vectors, { offset }: ControlBlock): Blocking {
  thread.kernel.owner.world.tracer?.reads(file.entry);
  yield* file.contents.waitForDisk('read');
  return scatter(thread, vectors, file.readAt(offset, totalLength(vectors)));
}

/** The file changes only after the latency. So writes overtake each other, and a sync does not cover those in flight. */
function* writeDirect(thread: Thread, file: DiskFile, vectors: Vectors, { offset, flags }: ControlBlock): Blocking {
  const bytes = gather(thread, vectors);
  const appends = has(flags, RWF.APPEND) || has(file.flags, O.APPEND);
  const start = appends ? file.size : offset;
  traceFile(thread, 'writes', file, start, bytes.length);
  let count;
  try {
    // Appends keep their order.
    if (!appends) yield* file.contents.waitForDisk('write');
  } finally {
    // The disk has the request, also if the process ends meanwhile.
    count = file.writeAt(start, bytes);
  }
  return yield* syncWritten(file, count, flags, start);
}

function prepareTransfer(thread: Thread, file: OpenFile, block: ControlBlock): Work {
  const { operation, fd, isVectored, buffer, length, offset, flags } = block;
  const isRead = operation === 'read';
  if (has(flags, ~RWF.ALL)) fail('EOPNOTSUPP');
  if (!(isRead ? file.isReadable : file.isWritable)) fail('EBADF');
  const vectors: Vectors = isVectored ? readVectors(thread, buffer, length) : [[buffer, length]];
  if (offset < 0 || file.entry.kind === 'directory') fail('EINVAL');
  if (totalLength(vectors) > 0 && isDirect(file))
    return { isAsynchronous: true, start: () => (isRead ? readDirect : writeDirect)(thread, file, vectors, block) };
  const at = file instanceof DiskFile ? offset : null;
  return { isAsynchronous: false, start: () => (isRead ? read : write)(thread, fd, vectors, at, flags) };
}

const isDirect = (file: OpenFile | undefined): file is DiskFile =>
  file instanceof DiskFile && has(file.flags, O.DIRECT);

/** Throws the errors that `io_submit` returns. Those of the work go into the event. */
function prepare(thread: Thread, file: OpenFile, block: ControlBlock): Work {
  const { operation, buffer, length, offset, flags } = block;
  if (operation === 'read' || operation === 'write') return prepareTransfer(thread, file, block);
  if (operation === undefined || length !== 0 || offset !== 0 || flags !== 0) return fail('EINVAL');
  if (operation === 'poll') {
    if (buffer !== (buffer & 0xffff) || (!file.isPollable && eventsOf(file, buffer) === 0)) fail('EINVAL');
    return { isAsynchronous: true, start: () => poll(file, buffer) };
  }
  if (buffer !== 0 || !(file instanceof DiskFile)) return fail('EINVAL');
  const start = (): Blocking => {
    traceFile(thread, 'syncs', file);
    return file.contents.sync(file, { isDataOnly: operation === 'fdatasync' });
  };
  return { isAsynchronous: true, start };
}

/** Returns the result for the event, which may be an error. */
function* perform({ start }: Work): Blocking {
  try {
    const outcome = start();
    const result = typeof outcome === 'number' ? outcome : yield* outcome;
    return result === ERESTARTSYS ? E.EINTR : result;
  } catch (thrown) {
    return resultOf(thrown);
  }
}

/** Each write and sync of a batch is a site of its own. */
function* passHolds(thread: Thread, registers: Registers, { operation, fd }: ControlBlock): Blocking<Arrival | null> {
  if (operation === undefined || operation === 'read' || operation === 'poll') return null;
  const arrival = reachOnDescriptor(thread, registers, `aio_${operation}`, fd);
  if (arrival?.wait && arrival.failure !== 'hang') yield arrival.wait;
  const file = thread.files.find(fd);
  if (operation === 'write' && isDirect(file)) yield* callStep(thread, file);
  return arrival;
}

/** A bad disk fails or delays the request itself, and not its submission. */
function prepareOnBadDisk(thread: Thread, file: OpenFile, block: ControlBlock, { wait, failure }: Arrival): Work {
  const work = prepare(thread, file, failure === 'short' ? { ...block, length: Math.ceil(block.length / 2) } : block);
  function* start(): Blocking {
    if (wait !== null) yield wait;
    if (failure !== 'EIO' && failure !== 'ENOSPC') return yield* perform(work);
    if (block.operation !== 'write' && file instanceof DiskFile) file.contents.failSync(file);
    return E[failure];
  }
  return { ...work, start };
}

/** Submits the `struct iocb` at `address`, or throws. `registers` are those of the call to `io_submit`. */
export function* submit(thread: Thread, registers: Registers, context: AioContext, address: number): Blocking<void> {
  const { files, memory } = thread;
  const block = readControlBlock(thread, address);
  const arrival = yield* passHolds(thread, registers, block);
  if (context.isDestroyed) fail('EINVAL');
  const file = files.getOpened(block.fd);
  const eventFile = block.eventFd === null ? null : files.getAs(block.eventFd, EventFile, 'EINVAL');
  memory.write(address + keyAt, ints(0));
  const work =
    arrival?.failure === undefined ? prepare(thread, file, block) : prepareOnBadDisk(thread, file, block, arrival);
  const request = { address, data: block.data, file, eventFile, isCancellable: block.operation === 'poll' };
  context.add(request);
  if (work.isAsynchronous) context.runInBackground(request, perform(work));
  else context.complete(request, yield* perform(work));
}
