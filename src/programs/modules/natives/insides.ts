/** The few things that evaluated modules want of those insides of Node that can't be evaluated a second time. */

import { AsyncResource } from 'node:async_hooks';
import { addAbortListener } from 'node:events';
import realNet from 'node:net';
import { fileURLToPath } from 'node:url';
import { format, inspect, types } from 'node:util';
import { Timeout } from '../timers.ts';
import { ownerSymbol, symbolNamed } from '../stream-handle.ts';

type Require = (id: string) => Record<string, unknown>;
type Call = (...given: readonly unknown[]) => unknown;
type Codes = Readonly<Record<string, new (...given: readonly unknown[]) => Error>>;

const failure = (load: Require, code: string, ...given: readonly unknown[]): Error =>
  new ((load('internal/errors')['codes'] as Codes)[code] as Codes[string])(...given);

const pathChecker =
  (load: Require) =>
  (given: unknown, name = 'path') => {
    const path = given instanceof URL ? fileURLToPath(given) : given;
    if (typeof path !== 'string' && !(path instanceof Uint8Array)) {
      throw failure(load, 'ERR_INVALID_ARG_TYPE', name, ['string', 'Buffer', 'URL'], path);
    }
    if (!Buffer.from(path).includes(0)) return path;
    throw failure(load, 'ERR_INVALID_ARG_VALUE', name, path, 'must be a string, Uint8Array, or URL without null bytes');
  };

const timers = (load: Require) => ({
  kTimeout: Symbol('timeout'),
  getTimerDuration(ms: number, name: string): number {
    (load('internal/validators')['validateNumber'] as Call)(ms, name);
    if (ms >= 0 && Number.isFinite(ms)) return Math.min(ms, 2 ** 31 - 1);
    throw failure(load, 'ERR_OUT_OF_RANGE', name, 'a non-negative finite number', ms);
  },
  setUnrefTimeout: (action: Call, ms: number) => new Timeout(action, ms, false, []).unref(),
  reuseOrCreateUnrefTimeout: (_old: unknown, action: Call, ms: number, given: unknown) =>
    new Timeout(action, ms, false, [given]).unref(),
});

function FastBuffer(bytes: ArrayBuffer, offset: number, length: number): Buffer {
  return Buffer.from(bytes, offset, length);
}

const silent = Object.assign(() => undefined, { enabled: false });
const asyncIdSymbol = symbolNamed(new realNet.Socket(), 'async_id_symbol');

export const standIns: Readonly<Record<string, (load: Require) => unknown>> = {
  'internal/async_hooks': () => ({
    symbols: { owner_symbol: ownerSymbol, async_id_symbol: asyncIdSymbol },
    defaultTriggerAsyncIdScope: (_id: number, action: Call, ...given: readonly unknown[]) => action(...given),
  }),
  async_hooks: () => ({ AsyncResource }),
  'internal/buffer': () => ({
    FastBuffer,
    readUInt16BE: Reflect.get(Buffer.prototype, 'readUInt16BE') as unknown,
    readUInt32BE: Reflect.get(Buffer.prototype, 'readUInt32BE') as unknown,
  }),
  'internal/event_target': () => ({ kResistStopPropagation: Symbol('kResistStopPropagation') }),
  'internal/events/abort_listener': () => ({ addAbortListener }),
  'internal/fs/utils': (load) => ({
    getValidatedPath: pathChecker(load),
    // The watcher of `watchers.ts` hands over objects, and not numbers.
    getStatsFromBinding: (all: readonly unknown[], at = 0) => all[at],
  }),
  'internal/options': () => ({ getOptionValue: () => undefined }),
  'internal/process/permission': () => ({ isEnabled: () => false, availableFlags: () => [] }),
  'internal/timers': timers,
  'internal/url': () => ({ URL, getURLOrigin: (url: string) => new URL(url).origin }),
  'internal/util/colors': () => ({ shouldColorize: () => false }),
  'internal/util/debuglog': () => ({ debuglog: () => silent }),
  'internal/util/inspect': () => ({ inspect, format }),
  'internal/util/inspector': () => ({ isUsingInspector: () => false }),
  'internal/util/types': () => types,
  'internal/worker/js_transferable': () => ({}),
  'internal/v8/startup_snapshot': () => ({ namespace: { isBuildingSnapshot: () => false } }),
};

/** Those that `process.binding` does not give, or only in part. */
export const commonBindings: Readonly<Record<string, () => unknown>> = {
  util: () => ({ privateSymbols: { arrow_message_private_symbol: Symbol('arrow') }, defineLazyProperties: silent }),
  types: () => types,
  string_decoder: () => ({ encodings: [] }),
  errors: () => ({ exitCodes: { kNoFailure: 0 } }),
};
