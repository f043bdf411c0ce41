/** A context of kernel AIO: its requests in flight, and its ring of completions. */

import type { OpenFile } from '../../os/descriptors.ts';
import { fail, hardware, ints, longs, pageUp, PROT, resultOf, struct, unsignedLong } from '../abi.ts';
import { anonymous, type AddressSpace } from '../address-space.ts';
import type { Blocking, Kernel, Thread, Timer, Wait } from '../kernel.ts';

/** `fs.aio-max-nr`. */
export const aioRequestsMax = 2 ** 20;
export const eventBytes = 32;
/** The layout of `struct aio_ring`. libaio and others take events from it without a system call. */
const ring = { headAt: 8, tailAt: 12, headerBytes: 32, magic: 0xa10a10a1 } as const;

export interface Request {
  /** That of its `struct iocb`. */
  readonly address: number;
  /** Eight bytes of the program's, which come back in the event. */
  readonly data: Buffer;
  readonly file: OpenFile;
  readonly eventFile: OpenFile | null;
  /** Linux cancels only polls, and no I/O on files. */
  readonly isCancellable: boolean;
}

export class AioContext {
  readonly memory: AddressSpace;
  /** The address of the ring, which is also the context's id. */
  readonly address: number;
  /** What the program has asked for. The ring holds more. */
  readonly size: number;
  /** It takes no more calls, but may have requests in flight. */
  isDestroyed = false;
  /** The number of events so far. */
  completions = 0;
  readonly #kernel: Kernel;
  readonly #slots: number;
  /** For each request in flight, the function that stops its work. */
  readonly #inFlight = new Map<Request, (() => void) | null>();

  constructor({ kernel, memory }: Thread, size: number) {
    const bytes = pageUp(ring.headerBytes + eventBytes * (2 * Math.max(size, 4 * hardware.processors) + 2));
    const start = memory.findFree(bytes);
    this.#kernel = kernel;
    this.#slots = (bytes - ring.headerBytes) / eventBytes;
    this.memory = memory;
    this.address = start;
    this.size = size;
    memory.map({
      ...anonymous,
      start,
      end: start + bytes,
      protection: PROT.READ | PROT.WRITE,
      name: '/[aio] (deleted)',
    });
    memory.write(start, ints(0, this.#slots, 0, 0, ring.magic, 1, 0, ring.headerBytes));
  }

  get requests(): readonly Request[] {
    return [...this.#inFlight.keys()];
  }
  #addressOf(slot: number): number {
    return this.address + ring.headerBytes + eventBytes * slot;
  }
  #unread(): { readonly head: number; readonly count: number } {
    const head = (this.memory.readInt(this.address + ring.headAt) >>> 0) % this.#slots;
    return { head, count: (this.completions + this.#slots - head) % this.#slots };
  }
  /** Moves at most `most` events to the program's array, and returns their number. */
  takeEvents(at: number, most: number): number {
    const { memory } = this;
    const { head, count } = this.#unread();
    const events = Array.from({ length: Math.min(count, most) }, (_, i) =>
      memory.read(this.#addressOf((head + i) % this.#slots), eventBytes),
    );
    memory.write(at, Buffer.concat(events));
    memory.write(this.address + ring.headAt, ints((head + events.length) % this.#slots));
    return events.length;
  }

  /** Reserves a slot of the ring for the request, and keeps its files open. */
  add(request: Request): void {
    if (this.#inFlight.size + this.#unread().count >= this.#slots - 1) fail('EAGAIN');
    this.#inFlight.set(request, null);
    request.file.retain();
    request.eventFile?.retain();
  }
  /** Completes the request with the result of `work`, which goes on beside the threads. Its waits need an `isReady`. */
  runInBackground(request: Request, work: Blocking): void {
    const kernel = this.#kernel;
    let wait: Wait = {};
    // The scheduler looks at timers after every change.
    const timer: Timer = {
      get dueNs() {
        return wait.isReady?.() === true ? kernel.nowNs : Infinity;
      },
      expire: () => {
        const next = work.next('ready');
        if (next.done === true) this.complete(request, next.value);
        else wait = next.value;
      },
    };
    this.#inFlight.set(request, () => {
      kernel.timers.delete(timer);
      work.return(0);
    });
    kernel.timers.add(timer);
    timer.expire();
  }
  complete(request: Request, result: number): void {
    const event = struct(request.data, longs(request.address, result, 0));
    try {
      this.memory.write(this.#addressOf(this.completions++ % this.#slots), event);
      this.memory.write(this.address + ring.tailAt, ints(this.completions % this.#slots));
    } catch (thrown) {
      // The program has unmapped the ring.
      resultOf(thrown);
    }
    this.#kernel.owner.world.hash.integer(result | 0);
    request.eventFile?.write(unsignedLong(1n));
    this.#remove(request);
  }
  #remove(request: Request): void {
    this.#inFlight.get(request)?.();
    this.#inFlight.delete(request);
    request.file.release();
    request.eventFile?.release();
  }

  /** Cancels what can be cancelled, waits for the rest, and unmaps the ring. */
  *destroy(): Blocking {
    this.isDestroyed = true;
    for (const request of this.requests) if (request.isCancellable) this.complete(request, 0);
    if (this.#inFlight.size > 0) yield { isReady: () => this.#inFlight.size === 0, isUninterruptible: true };
    this.memory.unmap(this.address, this.#addressOf(this.#slots));
    return 0;
  }
  /** Ends the requests without events, since the program's memory is gone. */
  abandon(): void {
    this.isDestroyed = true;
    for (const request of this.requests) this.#remove(request);
  }
}

/** The contexts of a machine. */
export class AioContexts {
  readonly all = new Set<AioContext>();

  /** `fs.aio-nr`. */
  get reserved(): number {
    return [...this.all].reduce((sum, { size }) => sum + size, 0);
  }
}
