/** Minimal replacements for the internal modules of Node that can't be evaluated a second time. */

import asyncHooks from 'node:async_hooks';
import { addAbortListener } from 'node:events';
import realNet from 'node:net';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { format, inspect, types } from 'node:util';
import type { Call } from '../../../os/isolation/callable.ts';
import { optionOf } from '../../node-options.ts';
import { caller, running } from '../../../os/process.ts';
import { Immediate, Timeout } from '../timers.ts';
import { ownerSymbol, symbolNamed } from '../stream-handle.ts';

type Require = (id: string) => Record<string, unknown>;
type Codes = Readonly<Record<string, new (...given: readonly unknown[]) => Error>>;

const silent = Object.assign(() => undefined, { enabled: false });

export const failure = (load: Require, code: string, ...given: readonly unknown[]): Error =>
  new ((load('internal/errors')['codes'] as Codes)[code] as Codes[string])(...given);

const timers = (load: Require) => ({
  Timeout,
  Immediate,
  insert: silent,
  kTimeout: Symbol('timeout'),
  TIMEOUT_MAX: 2 ** 31 - 1,
  getTimerDuration(ms: number, name: string): number {
    (load('internal/validators')['validateNumber'] as Call)(ms, name);
    if (ms >= 0 && Number.isFinite(ms)) return Math.min(ms, 2 ** 31 - 1);
    throw failure(load, 'ERR_OUT_OF_RANGE', name, 'a non-negative finite number', ms);
  },
  setUnrefTimeout: (action: Call, ms: number) => new Timeout(action, ms, [], false, false),
  reuseOrCreateUnrefTimeout: (_old: unknown, action: Call, ms: number, given: unknown) =>
    new Timeout(action, ms, [given], false, false),
});

const FastBuffer = Reflect.get(Buffer, Symbol.species) as unknown;
const asyncIdSymbol = symbolNamed(new realNet.Socket(), 'async_id_symbol');

export const standIns: Readonly<Record<string, (load: Require) => unknown>> = {
  'internal/async_hooks': () => ({
    symbols: { owner_symbol: ownerSymbol, async_id_symbol: asyncIdSymbol },
    emitBefore: silent,
    emitAfter: silent,
    hasAsyncIdStack: silent,
    defaultTriggerAsyncIdScope: (_id: number, action: Call, ...given: readonly unknown[]) => action(...given),
  }),
  async_hooks: () => asyncHooks,
  'internal/buffer': () => ({
    FastBuffer,
    readUInt16BE: Reflect.get(Buffer.prototype, 'readUInt16BE') as unknown,
    readUInt32BE: Reflect.get(Buffer.prototype, 'readUInt32BE') as unknown,
  }),
  'internal/console/global': () => ({ error: (text: string) => caller().say(text) }),
  'internal/event_target': () => ({
    Event,
    EventTarget,
    defineEventHandler: silent,
    kResistStopPropagation: Symbol('kResistStopPropagation'),
    initEventTarget: (target: object) => Object.assign(target, new EventTarget()),
  }),
  'internal/events/abort_listener': () => ({ addAbortListener }),
  'internal/histogram': () => ({ isHistogram: (value: object) => 'percentiles' in value }),
  'internal/options': () => ({ getOptionValue: (name: string) => optionOf(running(), name) }),
  'internal/process/permission': () => ({ isEnabled: () => false, availableFlags: () => [] }),
  'internal/timers': timers,
  'internal/url': () => ({
    URL,
    fileURLToPath,
    pathToFileURL,
    getURLOrigin: (url: string) => new URL(url).origin,
    toPathIfFileURL: (path: unknown) => (path instanceof URL ? fileURLToPath(path) : path),
  }),
  'internal/util/colors': () => ({
    shouldColorize: () => false,
    refresh: silent,
    ...Object.fromEntries(['blue', 'gray', 'green', 'red', 'reset', 'white', 'yellow'].map((name) => [name, ''])),
  }),
  'internal/util/debuglog': () => ({ debuglog: () => silent }),
  'internal/util/inspect': () => ({ inspect, format }),
  'internal/util/inspector': () => ({ isUsingInspector: () => false }),
  'internal/util/types': () => types,
  'internal/worker/js_transferable': () => ({ structuredClone, markTransferMode: silent }),
  'internal/v8/startup_snapshot': () => ({ namespace: { isBuildingSnapshot: () => false } }),
};

/** Bindings that `process.binding` exposes incompletely or not at all. */
export const commonBindings: Readonly<Record<string, () => unknown>> = {
  util: () => ({
    privateSymbols: { arrow_message_private_symbol: Symbol('arrow') },
    defineLazyProperties: silent,
    getCallerLocation: silent,
    markPromiseAsHandled: (promise: Promise<unknown>) => void promise.catch(silent),
    sleep: (ms: number) => caller().host.block(ms * 1000),
  }),
  timers: () => ({ getLibuvNow: () => Math.floor(caller().clocks().monotonicUs() / 1000) }),
  messaging: () => ({ DOMException }),
  types: () => types,
  string_decoder: () => ({ encodings: [] }),
  errors: () => ({ exitCodes: { kNoFailure: 0, kGenericUserError: 1 } }),
};
