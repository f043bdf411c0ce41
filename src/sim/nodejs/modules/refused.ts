/**
 * Stubs for what can't be simulated. They throw when a program calls them, not when it imports them: many packages
 * import what they never use.
 */

import { getBuiltinModule } from 'node:process';
import { aside, caller } from '../../os/process.ts';

export type Module = Readonly<Record<string, unknown>>;

export const real = (name: string): Module => getBuiltinModule(`node:${name}`) as Module;

const stubs = new WeakSet();
export const isStub = (value: unknown): boolean => stubs.has(value as object);

/**
 * A stub that replaces a function, a class or any other value. `original` returns that value, whose members are refused
 * too. It is called only when a program reads a member, since Node loads much of it lazily.
 */
export function refusal(what: string, original = (): unknown => undefined): () => never {
  function refused(): never {
    return caller().refuse(what);
  }
  Object.defineProperty(refused, 'name', { value: what.slice(what.lastIndexOf('.') + 1) });
  const stub = new Proxy(refused, {
    get(target, name): unknown {
      // A function may be printed, but converting any other value is a use of it.
      if (name === Symbol.toPrimitive && !/^(?:function|undefined)$/.test(typeof aside(original))) return refused;
      if (typeof name === 'symbol' || name in target) return Reflect.get(target, name);
      const member = aside((): unknown => Reflect.get(Object(original()) as object, name));
      if (member === undefined) return undefined;
      return Object(member) === member ? refusal(`${what}.${name}`, () => member) : caller().refuse(`${what}.${name}`);
    },
  });
  stubs.add(stub);
  return stub;
}

/** A copy of the module in which the named functions are refused; by default all of them. */
export function refusing(name: string, base: Module, names: readonly string[] = functionsOf(base)): Module {
  return { ...base, ...Object.fromEntries(names.map((one) => [one, refusal(`${name}.${one}`)])) };
}
const functionsOf = (module: Module): readonly string[] =>
  Object.keys(module).filter((name) => typeof module[name] === 'function');

/** A module in which all functions are refused, and which is itself a function if Node's is. */
export function refusedModule(name: string): Module {
  const module = refusing(name, real(name));
  return typeof real(name) === 'function' ? Object.assign(refusal(`${name}.${name}`), module) : module;
}
