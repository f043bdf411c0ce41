/**
 * Isolates programs' changes to what they share within a thread: built-in prototypes and classes, those of Node's
 * modules, settings, and the global object. A program's changes are applied when its turn begins and reverted when it
 * ends. Other processes, later runs and Clew itself never see them.
 */

import { createRequire } from 'node:module';
import { changeSettings, settingsNow, type Settings } from './settings.ts';
import { thread } from '../../thread.ts';

// Programs may have replaced these, too.
const { defineProperty, deleteProperty, ownKeys } = Reflect;
const { getOwnPropertyDescriptor } = Object;

type Key = string | symbol;

interface Shared {
  readonly target: object;
  /** Its unmodified properties. */
  readonly original: ReadonlyMap<Key, PropertyDescriptor>;
  /** The same keys and values again, since reading a value is much faster than getting its descriptor. */
  readonly keys: readonly Key[];
  readonly values: readonly unknown[];
  readonly accessors: readonly Key[];
}

/** A property that a program has changed. A descriptor is undefined where the property does not exist. */
interface Change {
  readonly target: object;
  readonly key: Key;
  readonly original: PropertyDescriptor | undefined;
  own: PropertyDescriptor | undefined;
}

let all: Shared[] = [];
const seen = new WeakSet();
let originalSettings = settingsNow();

/** Whether other programs have the same object. */
export const isShared = (value: unknown): boolean => seen.has(value as object);

/** Node loads these lazily, on first access. */
const late =
  /^(?:fetch|FormData|Headers|Request|Response|MessageEvent|WebSocket|EventSource|CloseEvent|\w*[sS]torage)$/;

function snapshot(target: object): Shared {
  const original = new Map<Key, PropertyDescriptor>();
  const fixed = new Map<Key, unknown>();
  const accessors: Key[] = [];
  for (const key of ownKeys(target)) {
    const isLate = target === globalThis && typeof key === 'string' && late.test(key);
    const descriptor = isLate ? {} : (getOwnPropertyDescriptor(target, key) ?? {});
    original.set(key, descriptor);
    if (descriptor.get !== undefined || descriptor.set !== undefined) accessors.push(key);
    // NaN would always compare as changed.
    else if (!isLate && !Number.isNaN(descriptor.value)) fixed.set(key, descriptor.value);
  }
  return { target, original, keys: [...fixed.keys()], values: [...fixed.values()], accessors };
}

const standardKeys = new Set<Key>(['length', 'name', 'prototype', 'arguments', 'caller', 'constructor']);
const hasOnlyStandardKeys = (of: object): boolean => ownKeys(of).every((key) => standardKeys.has(key));

/** Plain functions have nothing worth patching, and instances have state that changes in normal use. */
function canBePatched(value: unknown): value is object {
  if (typeof value === 'function') {
    const { prototype } = value as { readonly prototype?: object | null };
    return (
      !hasOnlyStandardKeys(value) ||
      (typeof prototype === 'object' && prototype !== null && !hasOnlyStandardKeys(prototype))
    );
  }
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return false;
  const above = Object.getPrototypeOf(value) as unknown;
  return above === Object.prototype || above === null || Array.isArray(value) || Object.hasOwn(value, 'constructor');
}

/** Starts to track `value` as shared, and its properties down to `depth`. */
export function share(value: unknown, depth: number): void {
  if (isShared(value) || !canBePatched(value)) return;
  seen.add(value);
  const shared = snapshot(value);
  all.push(shared);
  if (depth > 0) for (const held of shared.values) share(held, depth - 1);
}

/**
 * Excludes an object that is created for each process or run. Tracking it would leak memory, and slow down every scan.
 */
export function unshared<Value extends object>(value: Value): Value {
  seen.add(value);
  return value;
}

/** How many objects are shared; it must not grow from run to run. */
export const sharedCount = (): number => all.length;

function* numbers(): Generator {
  yield 1;
}
async function* lateNumbers(): AsyncGenerator {
  yield await Promise.resolve(1);
}
/** Built-in prototypes that no global name refers to. */
function withoutNames(): readonly object[] {
  const some = [
    ...[[][Symbol.iterator](), new Map().entries(), new Set().values(), ''[Symbol.iterator](), ''.matchAll(/a/g)],
    ...[numbers(), lateNumbers(), new Uint8Array()],
  ];
  const above = (of: object): readonly object[] => {
    const next = Object.getPrototypeOf(of) as object | null;
    return next === null ? [] : [next, ...above(next)];
  };
  return some.flatMap(above);
}

/** Starts to track the built-ins. Call it after the simulated replacements are installed. */
export function shareLanguage(): void {
  if (all.length > 0) return;
  originalSettings = settingsNow();
  const global = snapshot(globalThis);
  all.push(global);
  seen.add(globalThis);
  for (const value of global.values) share(value, 1);
  for (const one of withoutNames()) share(one, 0);
}

const isSame = (one?: PropertyDescriptor, other?: PropertyDescriptor): boolean =>
  one?.get === other?.get && one?.set === other?.set && Object.is(one?.value, other?.value);

function hasOtherValue({ target, keys, values }: Shared): boolean {
  for (let i = 0; i < keys.length; i++) if ((target as Record<Key, unknown>)[keys[i] as Key] !== values[i]) return true;
  return false;
}

function isChanged(shared: Shared): boolean {
  if (hasOtherValue(shared)) return true;
  const { target, original, accessors } = shared;
  for (const key of accessors) if (!isSame(getOwnPropertyDescriptor(target, key), original.get(key))) return true;
  return ownKeys(target).length !== original.size;
}

const changesOf = ({ target, original }: Shared): readonly Change[] =>
  [...new Set([...original.keys(), ...ownKeys(target)])]
    .filter((key) => !(target === globalThis && typeof key === 'string' && late.test(key)))
    .map((key) => ({ target, key, original: original.get(key), own: getOwnPropertyDescriptor(target, key) }))
    .filter((one) => !isSame(one.original, one.own));

function put({ target, key }: Change, descriptor: PropertyDescriptor | undefined): void {
  const isDone = descriptor === undefined ? deleteProperty(target, key) : defineProperty(target, key, descriptor);
  // Node itself has made the property non-configurable, so it becomes part of the original.
  if (!isDone) all = all.map((one) => (one.target === target ? snapshot(target) : one));
}

/**
 * The turns after which all shared objects are scanned. Most programs patch them while their modules load, and some
 * when they start to work.
 */
const isFullScanTurn = (turn: number): boolean => turn % 1024 === 0 || turn === 1 || turn === 16;
/**
 * The turns after which only existing values are compared. Looking for added properties takes most of a scan's time.
 */
const isQuickScanTurn = (turn: number): boolean => turn % 256 === 0;

/** A program has exited since the last scan, and may have left changes behind. */
let hasEnded = false;

/** One program's changes to shared objects. */
export class OwnChanges {
  #changes: Change[] = [];
  #settings: Settings | null = null;
  #turns = 0;
  #hasNewCode = false;
  /** True during the program's turn. */
  #isIn = false;

  /** False for WebAssembly, which can't change shared objects and needs no scans. */
  isScript = true;

  /** Called when the program has evaluated a module. */
  evaluated(): void {
    this.#hasNewCode = true;
  }

  /** Called when the process has exited, so that none of its changes remain. */
  ended(): void {
    if (!this.isScript) return;
    this.#hasNewCode = true;
    if (this.#isIn) return;
    // Most programs exit at the end of their run, so one scan is enough for all of them.
    if (thread.isForRuns) {
      hasEnded = true;
      return;
    }
    this.enter();
    this.leave();
  }

  /** Applies the changes at the start of the program's turn. */
  enter(): void {
    this.#turns++;
    this.#isIn = true;
    if (hasEnded) forgetChanges();
    // In other threads, outside code may have changed something meanwhile, such as a test between two steps of a
    // scenario.
    if (this.isScript && !thread.isForRuns && isFullScanTurn(this.#turns)) adopt();
    for (const change of this.#changes) put(change, change.own);
    if (this.#settings !== null) changeSettings(this.#settings);
  }

  /** Records and reverts the changes at the end of the program's turn. */
  leave(): void {
    this.#isIn = false;
    if (!this.isScript) return;
    const turn = this.#turns;
    if (this.#hasNewCode || isFullScanTurn(turn) || (isQuickScanTurn(turn) && all.some(hasOtherValue))) {
      this.#hasNewCode = false;
      this.#changes = all.filter(isChanged).flatMap(changesOf);
      this.#settings = settingsNow();
    } else if (this.#changes.length > 0) {
      for (const change of this.#changes) change.own = getOwnPropertyDescriptor(change.target, change.key);
    }
    // Before the changes, since some of these are settings, too.
    if (this.#settings !== null) {
      const own = changeSettings(originalSettings);
      this.#settings = own.every((value, i) => value === originalSettings[i]) ? null : own;
    }
    for (const change of this.#changes) put(change, change.original);
  }
}

/** Node's pool of idle HTTP parsers. It reuses them for new connections, and a program may have modified them. */
const { parsers } = createRequire(import.meta.url)('node:_http_common') as { readonly parsers: { list: unknown[] } };

/** Clears the other state that a run would leave to later ones. */
export function forgetLeftovers(): void {
  parsers.list = [];
}

/** Makes the current state the new original. */
function adopt(): void {
  all = all.map((one) => (isChanged(one) ? snapshot(one.target) : one));
  originalSettings = settingsNow();
}

/** Reverts all changes, whichever code made them. */
export function forgetChanges(): void {
  hasEnded = false;
  for (const change of all.filter(isChanged).flatMap(changesOf)) put(change, change.original);
  changeSettings(originalSettings);
}
