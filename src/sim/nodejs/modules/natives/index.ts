/**
 * Evaluates Node's own internal JavaScript separately for one process. This is for modules that have state, or that
 * capture the real `process`, timers and handles when they load. The source comes from the running Node, so validation,
 * errors and the order of events are Node's own.
 */

import { read } from 'node:fs';
import { Readable } from 'node:stream';
import vm from 'node:vm';
import { bindingOf } from '../../../os/isolation/fence.ts';
import type { Process } from '../../../os/process.ts';
import { isNodeError } from '../../../os/system-error.ts';
import { SimulatedDate } from '../../date.ts';
import { symbolNamed } from '../stream-handle.ts';
import { commonBindings, failure, standIns } from './internals.ts';
import { performanceBinding } from './performance.ts';

export type Exports = Record<string, unknown>;
export type Require = (id: string) => Exports;
/** Factories that replace modules or bindings, by name. */
export type Makers = Readonly<Record<string, (load: Require) => unknown>>;

const sources = bindingOf('natives') as unknown as Readonly<Record<string, string | undefined>>;
type Evaluate = (...given: readonly unknown[]) => void;
const compiled = new Map<string, Evaluate>();

export function sourceOf(id: string): string {
  const source = sources[id];
  if (source === undefined) throw new Error(`Node.js ${process.version} has no module ${id}`);
  return source;
}

function compile(id: string): Evaluate {
  const names = ['exports', 'require', 'module', 'process', 'internalBinding', 'primordials'];
  const made = compiled.get(id) ?? (vm.compileFunction(sourceOf(id), names, { filename: `node:${id}` }) as Evaluate);
  compiled.set(id, made);
  return made;
}

/** Node's primordials: copies of the JavaScript built-ins, taken before any program can modify them. */
const primordials: Exports = {};
compile('internal/per_context/primordials')({}, null, null, null, null, primordials);

/** Private symbols shared with the real modules, so that both recognize each other's errors, functions and streams. */
const symbols: Readonly<Record<string, symbol>> = {
  kIsNodeError: isNodeError,
  customPromisifyArgs: symbolNamed(read, 'customPromisifyArgs'),
  kState: symbolNamed(Reflect.get(new Readable(), '_readableState') as object, 'kState'),
};
const language = Object.create(primordials, {
  Symbol: { value: (description: string) => symbols[description] ?? Symbol(description) },
  // The copies would be those of the real machine.
  Date: { value: SimulatedDate },
  DateNow: { value: SimulatedDate.now },
  MathRandom: { value: () => Math.random() },
}) as object;

interface Surroundings {
  /** The `process` that the modules see. */
  readonly self: object;
  /** Returns a module's replacement, or undefined if its source is to be evaluated. */
  readonly module: (id: string) => unknown;
  readonly bindings: Makers;
}

/** Creates the `require` of Node's internal modules. */
function requireIn({ self, module: given, bindings }: Surroundings) {
  const modules = new Map<string, { exports: unknown }>();
  const made = new Map<string, unknown>();
  const binding = (name: string): unknown => {
    if (!made.has(name)) made.set(name, (bindings[name] ?? commonBindings[name] ?? (() => bindingOf(name)))(require));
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

/** These are stateless and slow to evaluate, so all processes share them. */
const common = /^internal\/(?:errors|validators|assert|linkedlist|deps\/.*)$/;
const requireCommon: Require = requireIn({
  self: process,
  module: (id) => (id.startsWith('internal/') ? standIns[id]?.(requireCommon) : process.getBuiltinModule(id)),
  bindings: {},
});

/** Node's own argument validators and errors. */
export const validate = (
  type: 'Array' | 'Boolean' | 'Function' | 'Integer' | 'String',
  value: unknown,
  name: string,
): void => (requireCommon('internal/validators')[`validate${type}`] as Evaluate)(value, name);
export const errorOf = (code: string, ...given: readonly unknown[]): Error => failure(requireCommon, code, ...given);

export interface Natives {
  /** The public modules to evaluate. For other public modules, the group gets the same as the program. */
  readonly own?: readonly string[];
  /** The `process` that the modules see, if it is not the program's. */
  readonly self?: object;
  readonly modules?: Makers;
  readonly bindings?: Makers;
}

/** All groups of a process share these, because they track emitted warnings and performance observers. */
const basic = /^internal\/(?:util|net|process\/warning|perf\/\w+)$/;

/** `require` for a group of Node's modules, which each process evaluates when it first needs them. */
export function natives(name: string, groupOf: (process: Process) => Natives): (process: Process) => Require {
  const key = `natives of ${name}`;
  const make = (process: Process): Require => {
    const { own = [], modules = {}, bindings = {}, self = process.self } = groupOf(process);
    const module = (id: string): unknown => {
      if (common.test(id)) return requireCommon(id);
      const made = (modules[id] ?? standIns[id])?.(require);
      if (made !== undefined || own.includes(id)) return made;
      if (!id.startsWith('internal/')) return process.builtin(id);
      return name !== 'basics' && basic.test(id) ? basicsOf(process)(id) : undefined;
    };
    const require: Require = requireIn({ self, module, bindings });
    return require;
  };
  return (process) => process.own(key, () => make(process));
}

export const basicsOf = natives('basics', (process) => ({
  bindings: { performance: () => performanceBinding(process) },
}));
