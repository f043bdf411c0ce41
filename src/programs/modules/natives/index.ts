/**
 * Node's own JavaScript, evaluated anew for one process. It is for modules that keep a state, or that hold on to the real `process`, timers
 * and handles from the moment when they are loaded: `child_process`, `cluster`, `http2`, the watchers of `fs`. The text is that of the Node
 * that runs, so that checks, errors and the order of events are Node's own.
 */

import vm from 'node:vm';
import { bindingOf } from '../../fence.ts';
import type { Process } from '../../process.ts';
import { isNodeError } from '../../system-error.ts';
import { commonBindings, standIns } from './insides.ts';

export type Exports = Record<string, unknown>;
/** What takes the place of modules, or of the bindings below them, by name. */
export type Makers = Readonly<Record<string, () => unknown>>;

const sources = bindingOf('natives') as unknown as Readonly<Record<string, string | undefined>>;
type Evaluate = (...given: readonly unknown[]) => void;
const compiled = new Map<string, Evaluate>();

function compile(id: string): Evaluate {
  const source = sources[id];
  if (source === undefined) throw new Error(`Node.js ${process.version} has no module ${id}`);
  const names = ['exports', 'require', 'module', 'process', 'internalBinding', 'primordials'];
  const made = compiled.get(id) ?? (vm.compileFunction(source, names, { filename: `node:${id}` }) as Evaluate);
  compiled.set(id, made);
  return made;
}

/** The language as Node's modules see it. Taken now, before any program can have changed it. */
const primordials: Exports = {};
compile('internal/per_context/primordials')({}, null, null, null, null, primordials);

export interface Surroundings {
  /** Their `process`. */
  readonly self: object;
  /** Undefined for a module that is to be evaluated. */
  readonly module: (id: string) => unknown;
  readonly bindings: Makers;
  readonly primordials?: object;
}

/** The `require` of Node's insides. */
function requireIn({ self, module: given, bindings, primordials: language = primordials }: Surroundings) {
  const modules = new Map<string, { exports: unknown }>();
  const made = new Map<string, unknown>();
  const binding = (name: string): unknown => {
    if (!made.has(name)) made.set(name, (bindings[name] ?? commonBindings[name] ?? (() => bindingOf(name)))());
    return made.get(name);
  };
  const require = (id: string): Exports => {
    const known = modules.get(id);
    if (known !== undefined) return known.exports as Exports;
    const module = { exports: given(id) };
    modules.set(id, module);
    if (module.exports === undefined) compile(id)((module.exports = {}), require, module, self, binding, language);
    return module.exports as Exports;
  };
  return require;
}

/** These have no state, and take long to evaluate: all processes have the same. */
const common = /^internal\/(?:errors|validators|assert|linkedlist|deps\/.*)$/;
const requireCommon: (id: string) => Exports = requireIn({
  self: process,
  module: (id) => (id.startsWith('internal/') ? standIns[id]?.(requireCommon) : process.getBuiltinModule(id)),
  bindings: {},
  // By this symbol stacks know Node's errors.
  primordials: Object.create(primordials, {
    Symbol: { value: (description: string) => (description === 'kIsNodeError' ? isNodeError : Symbol(description)) },
  }) as object,
});

export interface Natives {
  /** Public modules that are evaluated; of others it gets what the program gets. */
  readonly own: readonly string[];
  readonly modules?: Makers;
  readonly bindings?: Makers;
}

/** `require` for a group of Node's modules in a process. */
export function nativesOf(process: Process, { own, modules = {}, bindings = {} }: Natives): (id: string) => Exports {
  const { getBuiltinModule } = process.self as unknown as NodeJS.Process;
  const module = (id: string): unknown => {
    if (common.test(id)) return requireCommon(id);
    const make = modules[id] ?? standIns[id];
    if (make !== undefined) return make(require);
    if (id.startsWith('internal/') || own.includes(id)) return undefined;
    return getBuiltinModule(id);
  };
  const require: (id: string) => Exports = requireIn({ self: process.self, module, bindings });
  return require;
}
