/** Channels between the parts and threads of one process. Messages come as events. */

import { getEventListeners } from 'node:events';
import { isSharedArrayBuffer } from 'node:util/types';
import { caller, contextNow, type Process } from '../../process.ts';
import { invalidType, nodeError } from '../../system-error.ts';

type Listener = (value: unknown) => void;
export type Transferred = Iterable<unknown> | { readonly transfer?: Iterable<unknown> } | null | undefined;

/** A copy of a value, and the ends of the ports that go with it. */
export interface Parcel {
  readonly value: unknown;
  readonly ends: readonly End[];
}

/** One end of a channel. It stays the same when its port is handed to another thread. */
export class End {
  /** Null says that the other end was closed. */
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

/** Has the methods of Node's emitters besides, whose listeners get what was sent and not the event. */
class Target extends EventTarget {
  readonly #process: Process = caller();
  readonly #context = contextNow('MESSAGEPORT');
  readonly #wrapped = new Map<Listener, (event: Event) => void>();
  readonly #handlers = new Map<string, Listener>();
  /** Null once it was closed, or handed over. */
  #end: End | null;
  #isStarted = false;
  #isRef = false;
  readonly #closeAtEnd = (): void => this.#end?.close();

  constructor(end: End) {
    super();
    this.#end = end;
    end.wake = () => this.#deliver();
    this.#process.open.add(this.#closeAtEnd);
    if (end.waiting.length > 0) this.#deliver();
  }
  static endOf(target: Target): End | null {
    return target.#end;
  }
  /** It is closed here, and its end lives on. */
  static detach(target: Target): void {
    const end = target.#end;
    if (end === null) return;
    target.unref();
    target.#end = end.wake = null;
    target.#process.open.delete(target.#closeAtEnd);
    target.#process.ref();
    const closed = (): void => {
      target.#process.unref();
      target.dispatchEvent(new Event('close'));
    };
    target.#process.after(0, 'message', closed, 0, target.#context);
  }
  /** Removes and returns the oldest message that no listener has received. */
  static take(target: Target): { readonly message: unknown; readonly ports: readonly MessagePort[] } | undefined {
    const waiting = target.#end?.waiting ?? [];
    return waiting[0] ? unpack(waiting.shift() as Parcel) : undefined;
  }

  override addEventListener(...given: Parameters<EventTarget['addEventListener']>): void {
    super.addEventListener(...given);
    if (given[0] !== 'message' || this.listenerCount('message') > 1) return;
    this.ref();
    this.start();
  }
  override removeEventListener(...given: Parameters<EventTarget['removeEventListener']>): void {
    super.removeEventListener(...given);
    if (given[0] === 'message') this.#restIfUnheard();
  }
  #restIfUnheard(): void {
    if (this.listenerCount('message') > 0) return;
    this.unref();
    this.#isStarted = false;
  }
  listenerCount(name: string): number {
    return getEventListeners(this, name).length;
  }
  on(name: string, listener: Listener, options?: { readonly once: boolean }): this {
    const wrapped = (event: Event): void => listener.call(this, 'data' in event ? event.data : event);
    this.#wrapped.set(listener, wrapped);
    this.addEventListener(name, wrapped, options);
    return this;
  }
  addListener(name: string, listener: Listener): this {
    return this.on(name, listener);
  }
  once(name: string, listener: Listener): this {
    return this.on(name, listener, { once: true });
  }
  off(name: string, listener: Listener): this {
    this.removeEventListener(name, this.#wrapped.get(listener) ?? listener);
    return this;
  }
  removeListener(name: string, listener: Listener): this {
    return this.off(name, listener);
  }
  removeAllListeners(asked?: string): this {
    for (const name of asked === undefined ? ['message', 'messageerror', 'close'] : [asked]) {
      for (const listener of getEventListeners(this, name)) this.removeEventListener(name, listener as Listener);
    }
    return this;
  }
  emit(name: string, data?: unknown): boolean {
    return this.listenerCount(name) > 0 && this.dispatchEvent(Object.assign(new Event(name), { data }));
  }
  #handle(name: string, handler: Listener | null): void {
    const before = this.#handlers.get(name);
    if (before !== undefined) this.removeEventListener(name, before);
    this.#handlers.delete(name);
    if (typeof handler !== 'function') return;
    this.#handlers.set(name, handler);
    this.addEventListener(name, handler);
  }
  get onmessage(): Listener | null {
    return this.#handlers.get('message') ?? null;
  }
  set onmessage(handler: Listener | null) {
    this.#handle('message', handler);
  }
  get onmessageerror(): Listener | null {
    return this.#handlers.get('messageerror') ?? null;
  }
  set onmessageerror(handler: Listener | null) {
    this.#handle('messageerror', handler);
  }

  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    for (const _message of this.#end?.waiting ?? []) this.#deliver();
  }
  ref(): void {
    if (this.#isRef || this.#end === null) return;
    this.#process.ref('MessagePort');
    this.#isRef = true;
  }
  unref(): void {
    if (this.#isRef) this.#process.unref('MessagePort');
    this.#isRef = false;
  }
  hasRef(): boolean {
    return this.#isRef;
  }
  close(closed?: Listener): void {
    if (typeof closed === 'function') this.once('close', closed);
    this.#end?.close();
    Target.detach(this);
  }
  #deliver(): void {
    const hear = (): void => {
      if (this.#end?.waiting[0] === null) Target.detach(this);
      const next = this.#isStarted ? Target.take(this) : undefined;
      if (next === undefined) return;
      // Node's events take none but its own ports.
      const event = new MessageEvent('message', { data: next.message });
      this.dispatchEvent(
        next.ports.length === 0 ? event : Object.defineProperty(event, 'ports', { value: next.ports }),
      );
      this.#restIfUnheard();
    };
    this.#process.after(0, 'message', hear, 0, this.#context);
  }
}

const uncloneable = (message: string): DOMException => new DOMException(message, 'DataCloneError');

/** The ports that go along with what is being copied; null while nothing is. */
let packed: readonly unknown[] | null = null;
/** To `structuredClone` a port is a plain object. By this field its copy says which one it was. */
const place = '\0port';

class Port extends Target {
  constructor(end: End) {
    super(end);
    const get = (): number | undefined => {
      if (packed?.includes(this) !== false) return packed?.indexOf(this);
      throw uncloneable('Object that needs transfer was found in message but not listed in transferList');
    };
    Object.defineProperty(this, place, { enumerable: true, get });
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
// Node knows its event targets by their classes.
Object.setPrototypeOf(MessagePort, Target);
MessagePort.prototype = Object.defineProperty(Port.prototype, 'constructor', { value: MessagePort });

export function MessageChannel(this: object | undefined): void {
  if (!(this instanceof MessageChannel)) {
    throw nodeError('ERR_CONSTRUCT_CALL_REQUIRED', 'Cannot call constructor without `new`', TypeError);
  }
  const [port1, port2] = End.pair().map(portAt);
  Object.assign(this, { port1, port2 });
}

/** Memory that has been sent to another thread, or has come from one. */
export const sharedMemory = new WeakSet<object>();

/** The value, with what `swap` makes of each object in it. */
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
  if (isSharedArrayBuffer(one)) sharedMemory.add(one);
}

export function pack(message: unknown, transferred?: Transferred): Parcel {
  if (typeof (transferred ?? {}) !== 'object') throw invalidType('transferList', 'an iterable', transferred);
  const asked = transferred ?? [];
  const all = [...(Symbol.iterator in asked ? asked : (asked.transfer ?? []))];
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

/** On the turn of whoever gets it. */
export function unpack({ value, ends }: Parcel): { readonly message: unknown; readonly ports: readonly MessagePort[] } {
  const ports = ends.map(portAt);
  return { message: swapped(value, (one) => (place in one ? ports[one[place] as number] : noteShared(one))), ports };
}

/** All threads of a process have the same. */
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

/** The next message that has come and was not heard. */
export function receiveMessageOnPort(port: MessagePort): { readonly message: unknown } | undefined {
  if (!((port as unknown) instanceof Target)) throw invalidType('port', 'a MessagePort instance', port);
  const next = Target.take(port);
  return next && { message: next.message };
}
