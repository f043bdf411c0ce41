/**
 * `node:async_hooks` for one process: hooks see only that process's events, and async ids start at 1. Node's own ids
 * count every resource ever created in the thread, so they differ from run to run.
 */

import real, { type HookCallbacks } from 'node:async_hooks';
import { isAsyncFunction } from 'node:util/types';
import v8 from 'node:v8';
import { caller, Exited, isTurnOf, type Process } from '../../os/process.ts';

/** Renumbers async ids in the order in which the program first sees them. */
function numberIn(process: Process, id: number): number {
  const known = process.own('async ids', () => new Map<number, number>());
  const number = known.getOrInsertComputed(id, () => known.size + 1);
  return id === 0 ? 0 : number;
}

class AsyncResource extends real.AsyncResource {
  override asyncId(): number {
    return numberIn(caller(), super.asyncId());
  }
  override triggerAsyncId(): number {
    return numberIn(caller(), super.triggerAsyncId());
  }
}

/** Calls a hook of the program, but only while that program runs. A hook that throws ends the process, as in Node. */
function onTurn(process: Process, callback: () => void): void {
  if (!isTurnOf(process) || !process.isAlive) return;
  try {
    callback();
  } catch (thrown) {
    if (!(thrown instanceof Exited)) process.exit(1, thrown instanceof Error ? (thrown.stack ?? '') : String(thrown));
  }
}

const hookNames = ['init', 'before', 'after', 'destroy', 'promiseResolve'] as const;

function createHook(given: HookCallbacks): real.AsyncHook {
  const process = caller();
  // Let Node throw its own error for a hook that is not a function.
  if (hookNames.some((name) => given[name] !== undefined && typeof given[name] !== 'function')) real.createHook(given);
  process.announce('async_hooks.createHook', 'hooks see different resources and promises than in Node.js');
  const { init, before, after, destroy, promiseResolve, ...options } = given;
  const begins: HookCallbacks['init'] = (id, type, trigger, resource) =>
    onTurn(process, () => {
      // As in Node, a trigger has a lower id than the resource that it creates.
      const cause = numberIn(process, trigger);
      init?.call(hook, numberIn(process, id), type, cause, resource);
    });
  const others = Object.entries({ before, after, destroy, promiseResolve }).flatMap(([name, callback]) => {
    const own = (id: number): void => onTurn(process, () => callback?.call(hook, numberIn(process, id)));
    return callback === undefined ? [] : [[name, own] as const];
  });
  const hook: real.AsyncHook = real.createHook({
    ...options,
    ...(init === undefined ? {} : { init: begins }),
    ...Object.fromEntries(others),
  });
  process.open.add(() => void hook.disable());
  return hook;
}

export const asyncHooks = {
  ...real,
  AsyncResource,
  createHook,
  executionAsyncId: () => numberIn(caller(), real.executionAsyncId()),
  triggerAsyncId: () => numberIn(caller(), real.triggerAsyncId()),
};

type PromiseHook = (...given: readonly Promise<unknown>[]) => void;

/** V8's promise hooks, by their names in `createHook`. */
const ofPromises = { init: 'onInit', before: 'onBefore', after: 'onAfter', settled: 'onSettled' } as const;
type Moment = keyof typeof ofPromises;

/** Installs one promise hook, for this program's promises only. */
function promiseHook(moment: Moment, callback: PromiseHook): () => void {
  const process = caller();
  const begin = v8.promiseHooks[ofPromises[moment]];
  // Let Node throw its own error.
  if (typeof callback !== 'function' || isAsyncFunction(callback)) begin(callback);
  process.announce('v8.promiseHooks', "hooks also see the simulator's own promises");
  const stop = begin((...given: readonly Promise<unknown>[]) => {
    if (isTurnOf(process)) callback(...given);
  }) as () => void;
  process.open.add(stop);
  return stop;
}

const moments = Object.keys(ofPromises) as readonly Moment[];

export const promiseHooks = {
  ...Object.fromEntries(
    moments.map((moment) => [ofPromises[moment], (callback: PromiseHook) => promiseHook(moment, callback)]),
  ),
  createHook(hooks: Readonly<Partial<Record<Moment, PromiseHook>>>): () => void {
    const stops = moments.flatMap((moment) => {
      const callback = hooks[moment];
      return callback === undefined ? [] : [promiseHook(moment, callback)];
    });
    return () => {
      for (const stop of stops) stop();
    };
  },
};
