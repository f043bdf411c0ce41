/** `node:vm` for simulated programs: code in a context sees the same clock and PRNG as the program. */

import realVm from 'node:vm';
import { localMethods } from '../date.ts';
import { caller } from '../../os/process.ts';
import { unlistedIn } from '../support/index.ts';

type Options = string | realVm.ScriptOptions | undefined;
/** The script options without `importModuleDynamically`, which would import the real thread's modules. */
const namesOf = (options: Options): realVm.ScriptOptions =>
  typeof options === 'string' ? { filename: options } : { ...options, importModuleDynamically: undefined };

/** A new context has its own built-ins, which use the real clock and real randomness. This script patches them. */
const adapt = new realVm.Script(`(now, random, methods, others) => {
  const Real = Date;
  const Own = new Proxy(Real, {
    construct: (target, given, as) => Reflect.construct(target, given.length === 0 ? [now()] : given, as),
    apply: () => new Own().toString(),
    get: (target, name, self) => (name === 'now' ? now : Reflect.get(target, name, self)),
  });
  Object.assign(Real.prototype, methods, { constructor: Own });
  Object.defineProperty(globalThis, 'Date', { value: Own, writable: true, configurable: true });
  Math.random = random;
  for (const [name, value] of Object.entries(others)) {
    Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
  }
}`);

/** A context gets the program's version of these globals, and of those that are refused. */
const ofProgram = ['Atomics', 'FinalizationRegistry', 'Intl', 'Temporal', 'WeakRef', 'WebAssembly'];
let unlistedNames: readonly string[] | undefined;
const unlisted = (): readonly string[] =>
  (unlistedNames ??= unlistedIn('globalThis', realVm.createContext(realVm.constants.DONT_CONTEXTIFY)));

function createContext(given?: unknown, options?: realVm.CreateContextOptions): realVm.Context {
  if (typeof given === 'object' && given !== null && realVm.isContext(given)) return given;
  const context = realVm.createContext(given as object | undefined, options);
  const change = adapt.runInContext(context) as (...values: readonly unknown[]) => void;
  change(
    () => Date.now(),
    () => Math.random(),
    localMethods(),
    Object.fromEntries([...ofProgram, ...unlisted()].map((name) => [name, Reflect.get(globalThis, name)])),
  );
  return context;
}

/** Runs code with the process's own `globalThis`. */
function runHere(code: string, options?: Options): unknown {
  const own = caller().own<object>('globalThis', () => globalThis);
  const text = `(function (globalThis) { with (globalThis) { return eval(${JSON.stringify(code)}); } })`;
  const run = new realVm.Script(text, namesOf(options)).runInThisContext() as (own: object) => unknown;
  return run(own);
}

class Script extends realVm.Script {
  readonly #code: string;
  constructor(code: string, options?: Options) {
    super(code, namesOf(options));
    this.#code = code;
  }
  override runInThisContext(): unknown {
    return runHere(this.#code);
  }
  override runInNewContext(given?: realVm.Context, options?: realVm.RunningScriptOptions): unknown {
    return super.runInContext(createContext(given), options);
  }
}

export const vm: Readonly<Record<string, unknown>> = {
  ...realVm,
  Script,
  createContext,
  runInThisContext: runHere,
  createScript: (code: string, options?: Options) => new Script(code, options),
  runInNewContext: (code: string, given?: realVm.Context, options?: Options): unknown =>
    new realVm.Script(code, namesOf(options)).runInContext(createContext(given)),
  runInContext: (code: string, context: realVm.Context, options?: Options): unknown =>
    new realVm.Script(code, namesOf(options)).runInContext(context),
};
