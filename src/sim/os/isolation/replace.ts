/**
 * Replaces globals and built-in methods so that simulated programs get the simulated version, and all other code the
 * real one.
 */

import { running, type Process } from '../process.ts';
import { unshared } from './shared.ts';

type Values = Record<string | symbol, unknown>;
export type Method = (this: unknown, ...given: unknown[]) => unknown;

/** Undoes a replacement. Call these in reverse order. */
export interface Replaced {
  restore(): void;
}

/** Redefines a property, and remembers its previous descriptor. */
export function replace(target: object, name: string | symbol, descriptor: PropertyDescriptor): Replaced {
  const before = Object.getOwnPropertyDescriptor(target, name);
  Object.defineProperty(target, name, { configurable: true, enumerable: before?.enumerable ?? false, ...descriptor });
  return {
    restore() {
      if (before === undefined) Reflect.deleteProperty(target, name);
      else Object.defineProperty(target, name, before);
    },
  };
}

/**
 * Replaces a function by one that calls `simulated` when a program calls it. If other code assigns to the property
 * meanwhile, as Vitest does repeatedly with timers and ticks, that affects everything except programs.
 */
export function replaceFunction(target: object, name: string, simulated: Method, programOf = running): Replaced {
  let real = (target as Values)[name] as Method | undefined;
  const either = function (this: unknown, ...given: unknown[]): unknown {
    return programOf() === null ? real?.apply(this, given) : simulated.apply(this, given);
  };
  Object.defineProperties(either, { ...Object.getOwnPropertyDescriptors(simulated), name: { value: name } });
  unshared(either);
  function set(this: object, value: unknown): void {
    if (programOf() !== null) {
      Object.defineProperty(this, name, { value, writable: true, configurable: true, enumerable: true });
    } else if (value !== either) real = value as Method;
  }
  return replace(target, name, { get: () => either, set });
}

/**
 * Like `replaceFunction`, for a method of a Node class, which programs don't replace. Instances can still override it.
 */
export function replaceMethod(target: object, name: string | symbol, simulated: Method): Replaced {
  const real = (target as Values)[name] as Method;
  const either = function (this: unknown, ...given: unknown[]): unknown {
    return Reflect.apply(running() === null ? real : simulated, this, given);
  };
  const value = Object.defineProperties(either, Object.getOwnPropertyDescriptors(real));
  return replace(target, name, { value, writable: true });
}

/** Replaces a global, or a property of `target`, by a separate value for each process. */
export function replaceValue(
  name: string,
  valueOf: (process: Process) => unknown,
  target: object = globalThis,
): Replaced {
  const real = Object.getOwnPropertyDescriptor(target, name);
  function get(this: object | undefined): unknown {
    const process = running();
    if (process !== null) return valueOf(process);
    return real?.get?.call(target === globalThis ? target : this) ?? real?.value;
  }
  /** `this` is the process's own `globalThis`, where it has one. */
  function set(this: object | undefined, value: unknown): void {
    const all = { value, writable: true, configurable: true, enumerable: true };
    Object.defineProperty(this ?? target, name, all);
  }
  return replace(target, name, { get, set });
}

/** Replaces a getter, for programs only. */
export function replaceGetter(target: object, name: string, simulated: (of: never) => unknown): Replaced {
  const real = Object.getOwnPropertyDescriptor(target, name)?.get;
  return replace(target, name, {
    get(this: never): unknown {
      return running() === null ? real?.call(this) : simulated(this);
    },
  });
}
