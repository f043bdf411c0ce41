/**
 * `MessageChannel` and `BroadcastChannel` within and between the threads of one process. Messages are delivered as
 * simulated events.
 */

import { isSharedArrayBuffer } from 'node:util/types';
import { MessagePort as RealPort } from 'node:worker_threads';
import { Hold } from '../../handle-ref.ts';
import { caller, contextNow, type Process } from '../../../os/process.ts';
import { nodeError } from '../../../os/system-error.ts';
import { symbolNamed } from '../stream-handle.ts';

type Listener = (value: unknown) => void;
export type Transferred = Iterable<unknown> | { readonly transfer?: Iterable<unknown> } | null | undefined;

/** A cloned value, and the channel ends of the ports that are transferred with it. */
export interface Parcel {
  readonly value: unknown;
  readonly ends: readonly End[];
}

/** One end of a channel. It outlives the transfer of its port to another thread. */
export class End {
  /** Queued messages. Null marks that the other end was closed. */
  readonly waiting: (Parcel | null)[] = [];
  peer: End | null = null;
  wake: (() => void) | null = null;

  static pair(): readonly [End, End] {
    const [one, other] = [new End(), new End()];
    [one.peer, other.peer] = [other, one];
    return [one, other];
  }
  put(parcel: Parcel | null): void {
    this.waiting.push(parcel);
    this.wake?.();
  }
  close(): void {
    if (this.peer === null) return;
    this.peer.peer = null;
    this.peer.put(null);
    this.peer = null;
  }
}

/**
 * The base class of Node's ports. It also has the methods of an emitter, whose listeners get the message instead of the
 * event.
 */
const NodeEventTarget = Object.getPrototypeOf(RealPort) as new () => EventTarget &
  Pick<NodeJS.EventEmitter, 'emit'> & { on<Self>(this: Self, name: string, listener: Listener): Self };
const inside = (name: string): symbol => symbolNamed(EventTarget.prototype, name);
const [added, removed, makeEvent] = [inside('kNewListener'), inside('kRemoveListener'), inside('kCreateEvent')];

class Target extends NodeEventTarget {
  readonly #process: Process = caller();
  readonly #context = contextNow('MESSAGEPORT');
  /** Null once the port has been closed or transferred. */
  #end: End | null;
  #isStarted = false;
  readonly #hold = new Hold('MessagePort').unref();
  /** The ports of the message that is being delivered. */
  #ports: readonly MessagePort[] = [];
  readonly #closeAtEnd = (): void => this.#end?.close();

  constructor(end: End) {
    super();
    this.#end = end;
    this.#hold.setActive(true);
    end.wake = () => this.#deliver();
    this.#process.open.add(this.#closeAtEnd);
    if (end.waiting.length > 0) this.#deliver();
  }
  static endOf(target: Target): End | null {
    return target.#end;
  }
  /** Closes the port in this thread, and leaves its channel end open. */
  static detach(target: Target): void {
    const end = target.#end;
    if (end === null) return;
    target.#hold.unref().setActive(false);
    target.#end = end.wake = null;
    target.#process.open.delete(target.#closeAtEnd);
    target.#process.awaits(0, 'message', () => target.dispatchEvent(new Event('close')), target.#context);
  }
  /** Removes and returns the oldest message that no listener has received. */
  static take(target: Target): { readonly message: unknown; readonly ports: readonly MessagePort[] } | undefined {
    const waiting = target.#end?.waiting ?? [];
    return waiting[0] ? unpack(waiting.shift() as Parcel) : undefined;
  }

  /** A port keeps its process alive while it has a `message` listener. */
  [added](count: number, name: string): void {
    if (name !== 'message' || count !== 1) return;
    this.ref();
    this.start();
  }
  [removed](count: number, name: string): void {
    if (name !== 'message' || count > 0) return;
    this.unref();
    this.#isStarted = false;
  }
  [makeEvent](data: unknown, name: string): Event {
    if (!name.startsWith('message')) return new CustomEvent(name, { detail: data });
    // Node's `MessageEvent` accepts only Node's own ports.
    return Object.defineProperty(new MessageEvent(name, { data }), 'ports', { value: this.#ports });
  }

  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    for (const _message of this.#end?.waiting ?? []) this.#deliver();
  }
  ref(): void {
    if (this.#end !== null) this.#hold.ref();
  }
  unref(): void {
    this.#hold.unref();
  }
  hasRef(): boolean {
    return this.#hold.hasRef();
  }
  close(closed?: Listener): void {
    if (typeof closed === 'function') this.on('close', closed);
    this.#end?.close();
    Target.detach(this);
  }
  #deliver(): void {
    const dispatch = (): void => {
      if (this.#end?.waiting[0] === null) Target.detach(this);
      const next = this.#isStarted ? Target.take(this) : undefined;
      if (next === undefined) return;
      this.#ports = next.ports;
      this.emit('message', next.message);
    };
    this.#process.after(0, 'message', dispatch, 0, this.#context);
  }
}

for (const name of ['onmessage', 'onmessageerror']) {
  Object.defineProperty(Target.prototype, name, Object.getOwnPropertyDescriptor(RealPort.prototype, name) ?? {});
}

const wrongType = (message: string): Error => nodeError('ERR_INVALID_ARG_TYPE', message, TypeError);
const uncloneable = (message: string): DOMException => new DOMException(message, 'DataCloneError');

/** The ports that are transferred with the message being cloned; null at other times. */
let packed: readonly unknown[] | null = null;
/**
 * `structuredClone` sees a port as a plain object. This key holds its index in the transfer list, which identifies the
 * clone.
 */
const indexKey = '\0port';

class Port extends Target {
  constructor(end: End) {
    super(end);
    const get = (): number | undefined => {
      if (packed?.includes(this) !== false) return packed?.indexOf(this);
      throw uncloneable('Object that needs transfer was found in message but not listed in transferList');
    };
    Object.defineProperty(this, indexKey, { enumerable: true, get });
  }
  postMessage(message: unknown, transferred?: Transferred): void {
    const parcel = pack(message, transferred);
    Target.endOf(this)?.peer?.put(parcel);
  }
}
export type MessagePort = Port;
export const portAt = (end: End): MessagePort => new Port(end);

export function MessagePort(): never {
  throw nodeError('ERR_CONSTRUCT_CALL_INVALID', 'Illegal constructor', TypeError);
}
// Node recognizes event targets by their classes.
Object.setPrototypeOf(MessagePort, Target);
MessagePort.prototype = Object.defineProperty(Port.prototype, 'constructor', { value: MessagePort });

export function MessageChannel(this: object | undefined): void {
  if (!(this instanceof MessageChannel)) {
    throw nodeError('ERR_CONSTRUCT_CALL_REQUIRED', 'Cannot call constructor without `new`', TypeError);
  }
  const [port1, port2] = End.pair().map(portAt);
  Object.assign(this, { port1, port2 });
}

/** The shared buffers that have been sent between threads, and the threads that hold any. */
export const sharedMemory = new WeakSet<object>();

/** Walks the value, and replaces each object for which `swap` returns something. */
function swapped(value: unknown, swap: (one: object) => unknown, seen = new Set<object>()): unknown {
  if (typeof value !== 'object' || value === null || seen.has(value)) return value;
  const other = swap(ArrayBuffer.isView(value) ? value.buffer : value);
  if (other !== undefined) return other;
  seen.add(value);
  const inner = (one: unknown): unknown => swapped(one, swap, seen);
  if (value instanceof Map) for (const [key, one] of value) value.set(key, inner(one));
  else if (value instanceof Set) for (const one of [...value]) value.add(inner(value.delete(one) && one));
  else if (!ArrayBuffer.isView(value)) {
    for (const [key, { value: one }] of Object.entries(Object.getOwnPropertyDescriptors(value))) {
      const changed = inner(one);
      if (!Object.is(changed, one)) Reflect.set(value, key, changed);
    }
  }
  return value;
}
function noteShared(one: object): undefined {
  if (isSharedArrayBuffer(one)) sharedMemory.add(one).add(caller());
}

export function pack(message: unknown, transferred?: Transferred): Parcel {
  if (typeof (transferred ?? {}) !== 'object') throw wrongType('Optional transferList argument must be an iterable');
  const list = transferred ?? [];
  const all = [...(Symbol.iterator in list ? list : (list.transfer ?? []))];
  if (all.some((one) => (one as { constructor?: { name: string } } | null)?.constructor?.name === 'FileHandle'))
    caller().refuse('sending a FileHandle to another thread');
  const ports = all.filter((one) => one instanceof Port);
  const ends = ports.map((port) => Target.endOf(port));
  if (ends.includes(null)) throw uncloneable('MessagePort in transfer list is already detached');
  packed = ports;
  try {
    const value = structuredClone(message, { transfer: all.filter((one) => !(one instanceof Port)) as ArrayBuffer[] });
    swapped(message, noteShared);
    for (const port of ports) Target.detach(port);
    return { value, ends: ends as readonly End[] };
  } finally {
    packed = null;
  }
}

/** Must be called in the receiving thread. */
export function unpack({ value, ends }: Parcel): { readonly message: unknown; readonly ports: readonly MessagePort[] } {
  const ports = ends.map(portAt);
  return {
    message: swapped(value, (one) => (indexKey in one ? ports[one[indexKey] as number] : noteShared(one))),
    ports,
  };
}

/** The broadcast channels, which all threads of a process share. */
export const broadcastsOf = (process: Process): Set<BroadcastChannel> =>
  process.own('broadcast channels', () => new Set<BroadcastChannel>());

export class BroadcastChannel extends Target {
  readonly name: string;
  constructor(name: string) {
    super(new End());
    this.name = name;
    broadcastsOf(caller()).add(this);
  }
  postMessage(message: unknown): void {
    if (Target.endOf(this) === null) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
    for (const other of broadcastsOf(caller())) {
      if (other !== this && other.name === this.name) Target.endOf(other)?.put(pack(message));
    }
  }
  override close(): void {
    broadcastsOf(caller()).delete(this);
    super.close();
  }
}

/** Removes and returns the next queued message. */
export function receiveMessageOnPort(port: MessagePort): { readonly message: unknown } | undefined {
  if (!((port as unknown) instanceof Target)) throw wrongType('The "port" argument must be a MessagePort instance');
  const next = Target.take(port);
  return next && { message: next.message };
}
