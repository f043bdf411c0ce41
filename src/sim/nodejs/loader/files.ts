/**
 * Compiles the files of programs to functions. V8 compiles each file once per thread; each process then calls the
 * function with its own globals.
 */

import { readFileSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import vm from 'node:vm';
import { withoutTypes } from '../../../core/typescript/strip.ts';
import { unguarded } from '../../os/isolation/fence.ts';
import type { Edited } from './edits.ts';
import { esModule, withoutImports, type EsModule } from './es-module.ts';

/** A process's globals: its `globalThis`, and values that are faster to look up as parameters. */
export interface Scope {
  readonly globalThis: object;
  readonly process: unknown;
  readonly console: unknown;
  readonly constants: readonly unknown[];
}

interface Common {
  readonly path: string;
  readonly source: string;
  /** The file's name in stack traces. */
  readonly name: string;
  /** Maps a position in the compiled code to the source file. */
  before: Edited['before'];
}
export interface ScriptFile extends Common {
  readonly kind: 'script';
  readonly bind: (scope: Scope) => (...given: readonly unknown[]) => unknown;
}
export interface ModuleFile extends Common {
  readonly kind: 'module';
  readonly module: EsModule;
  bind(scope: Scope): (...given: readonly unknown[]) => Generator | AsyncGenerator;
}
export type CodeFile = ScriptFile | ModuleFile;

/** Globals that can't be parameters: each process has its own, or programs replace them. */
const replaceable =
  /^(?:Headers|Request|Response|FormData|WebSocket|EventSource|WeakRef|FinalizationRegistry|Performance\w*|NaN|Infinity)$/;
/** Globals that programs hardly ever replace. They are passed as parameters, for fast lookup. */
const constants = Object.getOwnPropertyNames(globalThis).filter(
  (name) =>
    /^(?:[A-Z]\w*|parse(?:Int|Float)|isNaN|isFinite|(?:en|de)codeURI(?:Component)?|(?:set|clear)[A-Z]\w+)$/.test(
      name,
    ) && !replaceable.test(name),
);
export const constantsNow = (): readonly unknown[] =>
  constants.map((name) => (globalThis as unknown as Readonly<Record<string, unknown>>)[name]);

const texts = new Map<string, string>();
/** The contents of a program's file, read once per thread. */
export const textOf = (path: string): string =>
  texts.getOrInsertComputed(path, () => unguarded(() => readFileSync(path, 'utf8')));

const values = new Map<string, { readonly text: string; readonly make: () => unknown }>();

/** A fresh copy of a JSON file's value. V8 copies large literals several times as fast as it parses them. */
export function jsonOf(path: string, text: string): unknown {
  const known = values.get(path);
  if (known?.text === text) return known.make();
  const value = JSON.parse(text.replace(/^\uFEFF/, '')) as unknown;
  // In an object literal, `__proto__` would set the prototype.
  const isPlain = !text.includes('__proto__');
  const literal = (): (() => unknown) =>
    new vm.Script(`() => (${JSON.stringify(value)})`).runInThisContext() as () => unknown;
  values.set(path, { text, make: isPlain ? literal() : () => structuredClone(value) });
  return value;
}

/** A path may have several texts: programs write files, and their hooks transform sources. */
const files = new Map<string, readonly CodeFile[]>();
const textsMax = 4;
const byName = new Map<string, CodeFile>();

/** Looks up a file by its name in stack traces. */
export const codeNamed = (name: string): CodeFile | undefined => byName.get(name);

/**
 * Compiles a file, or returns it from the cache. `source` and `kind` are given where a program wrote the file or its
 * hooks transformed it. `apart` runs the compiler outside the simulation.
 */
export function codeOf(path: string, source = textOf(path), kind?: CodeFile['kind'], apart = unguarded): CodeFile {
  const all = files.get(path) ?? [];
  const known = all.find((one) => one.source === source && one.kind === (kind ?? one.kind));
  const made = known ?? apart(() => compile(path, source, kind));
  if (known === undefined) files.set(path, [made, ...all].slice(0, textsMax));
  byName.set(made.name, made);
  return made;
}

const kinds: Readonly<Record<string, CodeFile['kind']>> = {
  '.mjs': 'module',
  '.mts': 'module',
  '.cjs': 'script',
  '.cts': 'script',
};

function compile(path: string, source: string, kind = kinds[extname(path)] ?? typeOf(dirname(path))): CodeFile {
  const isTyped = /\.[mc]?tsx?$|\.jsx$/.test(path);
  const plain = isTyped
    ? withoutTypes(path, source, kind === 'module')
    : { text: source, before: same, isScript: false };
  if (kind === 'module') return moduleFile(path, source, plain);
  try {
    return scriptFile(path, source, plain);
  } catch (thrown) {
    // Fall back to an ES module, as Node does if package.json has no "type". For TypeScript, "commonjs" counts as no
    // type: `npm init` writes it, whatever the code is.
    const mayBe = kind === undefined || (isTyped && !plain.isScript);
    if (mayBe && thrown instanceof SyntaxError && ofModules.test(thrown.message))
      return moduleFile(path, source, plain);
    throw thrown;
  }
}
const ofModules =
  /^(?:Cannot use import statement outside a module|Unexpected token 'export'|Cannot use 'import\.meta' outside a module|await is only valid)/;

const same: Edited['before'] = (line, column) => [line, column];
const after =
  (first: Edited['before'], second: Edited['before']): Edited['before'] =>
  (line, column) =>
    first(...second(line, column));

type Bind = (own: object) => (...values: readonly unknown[]) => unknown;

/** `begin` is the function's header. It gets a line of its own, which stack traces don't count. */
export function compileFunction(name: string, begin: string, body: string): (scope: Scope) => unknown {
  const names = ['process', 'console', ...constants].join(', ');
  const text = `(function (globalThis) { with (globalThis) { return function (${names}) { return ${begin}\n${body}\n}; }; } })`;
  const script = new vm.Script(text, { filename: name, lineOffset: -1 });
  const make = script.runInThisContext() as Bind;
  return ({ globalThis: own, process, console, constants: values }) => make(own)(process, console, ...values);
}

function scriptFile(path: string, source: string, plain: Edited): ScriptFile {
  const { text, before } = withoutImports(plain.text);
  const begin = 'function (exports, require, module, __filename, __dirname, __import) {';
  const bind = compileFunction(path, begin, text) as ScriptFile['bind'];
  return { kind: 'script', path, source, name: path, before: after(plain.before, before), bind };
}

function moduleFile(path: string, source: string, plain: Edited): ModuleFile {
  const name = pathToFileURL(path).href;
  const module = parsed(name, plain.text);
  const bind = compileFunction(name, module.begin, module.text) as ModuleFile['bind'];
  return { kind: 'module', path, source, name, module, before: after(plain.before, module.before), bind };
}

function parsed(name: string, text: string): EsModule {
  try {
    return esModule(text);
  } catch (thrown) {
    const { loc, message } = thrown as SyntaxError & {
      readonly loc?: { readonly line: number; readonly column: number };
    };
    if (loc === undefined) throw thrown;
    const made = new SyntaxError(message.replace(/ \(\d+:\d+\)$/, ''));
    const line = text.split('\n')[loc.line - 1] ?? '';
    made.stack = `${name}:${loc.line}\n${line}\n${' '.repeat(loc.column)}^\n\nSyntaxError: ${made.message}`;
    throw made;
  }
}

const types = new Map<string, CodeFile['kind'] | undefined>();

/** The module type that the nearest package.json declares; undefined if it declares none. */
const typeOf = (folder: string): CodeFile['kind'] | undefined =>
  types.getOrInsertComputed(folder, () => {
    try {
      const { type } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { readonly type?: unknown };
      return type === 'module' ? 'module' : type === 'commonjs' ? 'script' : undefined;
    } catch {
      const above = dirname(folder);
      return above === folder || folder.endsWith('node_modules') ? undefined : typeOf(above);
    }
  });
