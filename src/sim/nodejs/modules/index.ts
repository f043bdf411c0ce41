/** Node's built-in modules as simulated programs see them. */

import { messageOf } from '../../../core/errors.ts';
import { nodeSqlite } from '../addons/index.ts';
import { classOf, type Call } from '../../os/isolation/callable.ts';
import { loaderOf } from '../loader/load.ts';
import type { Process } from '../../os/process.ts';
import { asyncHooks } from './async-hooks.ts';
import { perfHooks } from './performance.ts';
import { os } from './os.ts';
import { real, refusal, refusedModule, refusing, type Module } from './refused.ts';
import { share, unshared } from '../../os/isolation/shared.ts';
import { sharedModules, stubsFor } from '../support/index.ts';
import { timers } from './timers.ts';
import { bufferModule } from './buffer.ts';
import { childProcess, cluster } from './children/index.ts';
import { consoleOf } from './process.ts';
import { diagnostics } from './diagnostics.ts';
import { dns, dnsPromises } from './dns.ts';
import { fs, promises } from './fs.ts';
import { http2 } from './http2/index.ts';
import { natives } from './natives/index.ts';
import { testing } from './testing.ts';
import { moduleOf } from './module.ts';
import { crypto } from './crypto.ts';
import { workerThreads } from './threads/index.ts';
import { tls } from './tls/index.ts';
import { url, util } from './util.ts';
import { v8 } from './v8.ts';
import { vm } from './vm.ts';
import { ownCompressors } from './zlib.ts';

/** These exports of `node:timers` are identical to the globals of the same name. */
const globalTimers = Object.keys(timers).filter((name) => name in globalThis);

/** Makes readline treat CR LF as one line ending, however much real time passes between the two. */
function lines(module: Module): Module {
  const createInterface = (first: object, ...more: readonly unknown[]): unknown => {
    const [output, completer, terminal] = more;
    const options = 'input' in first ? first : { input: first, output, completer, terminal };
    return (module['createInterface'] as Call)({ ...options, crlfDelay: Infinity });
  };
  return { ...module, createInterface };
}

/** There is no terminal, but programs check whether their streams are one. */
function tty(): Module {
  const classes = ['ReadStream', 'WriteStream'].map((name) => [
    name,
    unshared(classOf(refusal(`tty.${name}`), real('tty')[name] as never) as object),
  ]);
  return { ...(Object.fromEntries(classes) as Module), isatty: () => false };
}

/** No inspector is ever open, and many programs check whether one is. */
const inspector = (name: string): Module => ({ ...real(name), url: () => undefined });

/** Factories for the modules that differ from Node's own. Each process gets a shallow copy on its first import. */
const makers: Readonly<Record<string, () => Module>> = {
  buffer: () => bufferModule(real('buffer')),
  util,
  sys: util,
  async_hooks: () => asyncHooks,
  diagnostics_channel: () => diagnostics,
  url,
  http: () =>
    Object.create(Object.prototype, {
      ...Object.getOwnPropertyDescriptors(real('http')),
      WebSocket: { enumerable: true, configurable: true, get: () => Reflect.get(globalThis, 'WebSocket') as unknown },
    }) as Module,
  timers: () => ({
    ...timers,
    ...Object.fromEntries(globalTimers.map((name) => [name, Reflect.get(globalThis, name)])),
  }),
  crypto,
  os: () => os,
  tty,
  tls: () => tls,
  vm: () => vm,
  v8,
  readline: () => lines(real('readline')),
  'readline/promises': () => lines(real('readline/promises')),
  inspector: () => inspector('inspector'),
  'inspector/promises': () => inspector('inspector/promises'),
  domain: () => ({ _stack: unshared([]), active: null }),
  repl: () => ({}),
};

/** A later version of Node may need internals that Clew lacks. Programs that only import the module must still run. */
const orRefused = (name: string, evaluate: (process: Process) => unknown) => (process: Process) => {
  try {
    return evaluate(process);
  } catch (thrown) {
    process.say(`node:${name} of Node.js ${globalThis.process.version} can't be simulated: ${messageOf(thrown)}`);
    return refusedModule(name);
  }
};

/** These need only timers and the compressors of `zlib.ts`. */
const simple = natives('simple modules', () => ({
  own: ['timers/promises', 'zlib'],
  bindings: { zlib: ownCompressors },
}));

/** The replacement for `node:sqlite`. The methods of Node's classes that it lacks are refused. */
function sqlite(process: Process): Module {
  const own = loaderOf(process).scripts.standIn(nodeSqlite) as Module;
  for (const name of ['Database', 'Statement']) {
    const [ours, nodes] = [own, real('sqlite')].map((module) => (module[name] as Call).prototype as object) as [
      object,
      object,
    ];
    const missing = Object.getOwnPropertyNames(nodes).filter((method) => !Object.hasOwn(ours, method));
    Object.assign(ours, refusing(`sqlite.${name}`, {}, missing));
  }
  return Object.assign(own, { constants: { ...(real('sqlite')['constants'] as object) } });
}

/** Modules that are instantiated separately for each process. */
const evaluated: Readonly<Record<string, (process: Process) => unknown>> = {
  child_process: orRefused('child_process', childProcess),
  cluster: orRefused('cluster', cluster),
  http2: orRefused('http2', http2),
  dns,
  fs,
  'fs/promises': promises,
  'dns/promises': dnsPromises,
  perf_hooks: perfHooks,
  test: orRefused('test', testing),
  'timers/promises': (process) => simple(process)('timers/promises'),
  zlib: (process) => simple(process)('zlib'),
  module: moduleOf,
  sqlite,
  worker_threads: workerThreads,
};

/** Submodules that are also properties of their parent module. */
const parts: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(['dns', 'fs', 'readline', 'timers'].map((name) => [name, ['promises']])),
  path: ['posix', 'win32'],
  sys: ['types'],
  util: ['types'],
};

/** Loading these would patch Node globally. */
const neverLoaded = new Set(['domain', 'repl']);

/** The properties that a process adds to its module: stubs, and submodules, which it loads on first use. */
function additionsTo(name: string, process: Process): PropertyDescriptorMap {
  const all = stubsFor(name, neverLoaded.has(name) ? {} : real(name));
  for (const part of parts[name] ?? []) {
    const get = (): unknown => builtinOf(process, `${name === 'sys' ? 'util' : name}/${part}`);
    function set(this: object, value: unknown): void {
      Object.defineProperty(this, part, { value, writable: true, enumerable: true, configurable: true });
    }
    all[part] = { get, set, enumerable: true, configurable: true };
  }
  return all;
}

function make(name: string, process: Process): object {
  const instance = evaluated[name]?.(process) as object | undefined;
  if (instance !== undefined) {
    for (const [key, one] of Object.entries(additionsTo(name, process))) Reflect.defineProperty(instance, key, one);
    return instance;
  }
  const module = makers[name]?.() ?? real(name);
  // Functions and classes are shared. Other modules are copied, so that the program may patch them.
  if (typeof module === 'function' && sharedModules.includes(name)) {
    share(module, 2);
    return module;
  }
  const own = typeof module === 'function' ? {} : Object.getOwnPropertyDescriptors(module);
  const additions = additionsTo(name, process);
  for (const [key, { value }] of Object.entries(own)) if (!(key in additions)) share(value, 1);
  if (typeof module === 'function') return Object.defineProperties(refusal(name), additions);
  return Object.create(Object.getPrototypeOf(module) as object, { ...own, ...additions }) as object;
}

/** One of Node's modules, by its name with or without `node:`. */
export function builtinOf(process: Process, specifier: string): unknown {
  const name = specifier.replace(/^node:/, '');
  if (name === 'process') return process.self;
  if (name === 'console') return consoleOf(process);
  return process.own(`node:${name}`, () => make(name, process));
}
