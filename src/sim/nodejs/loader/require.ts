/**
 * Implements `require` for one process, in the same steps as Node: `Module.prototype.require`, `_load`,
 * `_resolveFilename`, `_extensions`, `_compile`. Tracers and compilers patch these functions.
 */

import { tracingChannel } from 'node:diagnostics_channel';
import RealModule, { isBuiltin } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { attempt } from '../../../core/errors.ts';
import { readsTypeScript } from '../../../core/typescript/registers.ts';
import { fileOfStandIn, needsAtomicSyncs, standInFor, type MakeAddon, type StandIn } from '../addons/index.ts';
import type { UnloadableAddons } from '../addons/unloadable.ts';
import type { Process } from '../../os/process.ts';
import { jsonOf, type CodeFile, type ModuleFile, type ScriptFile } from './files.ts';
import type { Hooks } from './hooks.ts';

interface Places {
  readonly paths?: readonly string[];
}
export type Require = ((name: string) => unknown) & { readonly resolve: (name: string, options?: Places) => string };

/** A CommonJS module, as the variable `module` exposes it. `parent` is null for the program's entry file. */
export interface ScriptModule {
  id: string;
  filename: string | null;
  path: string;
  parent: ScriptModule | null | undefined;
  children: ScriptModule[];
  exports: unknown;
  loaded: boolean;
  require(name: string): unknown;
  load(path: string): void;
  _compile(text: string, path: string): unknown;
}

export interface ModuleClass {
  new (id?: string, parent?: ScriptModule | null): ScriptModule;
  prototype: ScriptModule;
  _cache: Record<string, ScriptModule | undefined>;
  _extensions: Record<string, (module: ScriptModule, path: string) => void>;
  _load(name: string, parent?: ScriptModule | null, isMain?: boolean): unknown;
  _resolveFilename(name: string, parent?: Partial<ScriptModule> | null, isMain?: boolean, options?: Places): string;
}

/** What `Scripts` needs from the loader. */
export interface Sources {
  readonly process: Process;
  readonly hooks: Hooks;
  readonly addons: UnloadableAddons;
  builtin(name: string): unknown;
  /** The entry file, if Clew generated it. The clients' process has one beside the definition, and no script in `argv`. */
  generatedEntry(): string | null;
  locate(name: string, from: string): string;
  textOf(path: string): string;
  codeOf(path: string, text: string): CodeFile;
  /** Runs the file for a module. */
  evaluate(code: ScriptFile, module: ScriptModule, require: Require): unknown;
  /** What `require` returns for an ES module. */
  exportsOf(code: ModuleFile): unknown;
}

export const isProvided = (name: string): boolean => isBuiltin(name) || name.startsWith('clew:');

const traced = tracingChannel('module.require');

export function pathsOf(from: string): readonly string[] {
  const folders = dirname(from).split('/');
  return folders
    .flatMap((name, i) => (name === 'node_modules' ? [] : [join('/', ...folders.slice(0, i + 1), 'node_modules')]))
    .toReversed();
}

function moduleClass(): ModuleClass {
  function Module(this: ScriptModule, id = '', parent?: ScriptModule | null): void {
    Object.assign(this, { id, path: dirname(id), exports: {}, filename: null, loaded: false, children: [], parent });
    parent?.children.push(this);
  }
  Object.defineProperty(Module.prototype, 'paths', {
    get(this: ScriptModule) {
      return pathsOf(this.filename ?? this.id);
    },
    set(this: ScriptModule, value: unknown) {
      Object.defineProperty(this, 'paths', { value, writable: true, enumerable: true });
    },
  });
  return Module as unknown as ModuleClass;
}

export class Scripts {
  readonly Module = moduleClass();
  readonly #sources: Sources;
  main: ScriptModule | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
    const { Module } = this;
    const compile = (module: ScriptModule, text: string, path: string): unknown => this.#compile(module, text, path);
    Module._cache = Object.create(null) as ModuleClass['_cache'];
    Module._load = (name, parent) => this.#require(name, parent ?? undefined);
    Module._resolveFilename = (name, parent, _isMain, options) =>
      this.#resolve(name, this.#filenameOf(parent), options);
    Module._extensions = Object.assign(Object.create(null) as object, {
      '.js': (module: ScriptModule, path: string) => void module._compile(this.#textOf(path), path),
      '.json': (module: ScriptModule, path: string) => void (module.exports = this.#json(path)),
      '.node': (_module: ScriptModule, path: string) => {
        throw sources.addons.refusal(`the native addon ${path}`);
      },
    });
    Object.assign(Module.prototype, {
      require(this: ScriptModule, name: string): unknown {
        // Let Node throw its own error.
        if (typeof (name as unknown) !== 'string') RealModule.prototype.require(name);
        if (!traced.hasSubscribers) return Module._load(name, this, false);
        return traced.traceSync(() => Module._load(name, this, false), { parentFilename: this.filename, id: name });
      },
      load(this: ScriptModule, path: string): void {
        this.filename = path;
        const endings = basename(path)
          .split(/(?=\.)/)
          .map((_part, i, all) => all.slice(i).join(''));
        Module._extensions[endings.find((one) => one in Module._extensions) ?? '.js']?.(this, path);
        this.loaded = true;
      },
      _compile(this: ScriptModule, text: string, path: string): unknown {
        return compile(this, text, path);
      },
    });
  }

  /** The `require` of a module, or of an imaginary module at this path. */
  requireOf(from: ScriptModule | string): Require {
    const { Module, main } = this;
    const module = typeof from === 'string' ? Object.assign(new Module(from), { filename: from }) : from;
    const resolve = (name: string, options?: Places): string => Module._resolveFilename(name, module, false, options);
    resolve.paths = () => pathsOf(this.#filenameOf(module));
    const require = (name: string): unknown => module.require(name);
    return Object.assign(require, { resolve, main, extensions: Module._extensions, cache: Module._cache });
  }
  #filenameOf(module?: Partial<ScriptModule> | null): string {
    return module?.filename ?? join(this.#sources.process.directory, 'file.js');
  }
  #resolve(name: string, from: string, options?: Places): string {
    return isProvided(name) ? name : (this.foundIn(options?.paths ?? [], name) ?? this.#sources.locate(name, from));
  }
  /** Resolves `name` in the first of these folders that has it. */
  foundIn(folders: readonly string[], name: string): string | null {
    for (const folder of folders) {
      const found = attempt<string | null>(() => this.#sources.locate(name, join(folder, 'file.js')), null);
      if (found !== null) return found;
    }
    return null;
  }
  #require(name: string, parent: ScriptModule | undefined): unknown {
    // A program may load a TypeScript runner itself: `require('ts-node/register')`.
    if (name.includes('/') && readsTypeScript(name)) return {};
    const { hooks } = this.#sources;
    const find = (specifier: string): string => this.Module._resolveFilename(specifier, parent, false);
    const urlOf = (found: string): string =>
      isProvided(found) ? found.replace(/^(?!\w+:)/, 'node:') : pathToFileURL(found).href;
    const hooked = hooks.hasSync
      ? hooks.resolveRequired(name, urlOf(this.#filenameOf(parent)), (specifier) => urlOf(find(specifier)))
      : null;
    const found = hooked === null ? find(name) : hooked.startsWith('file:') ? fileURLToPath(hooked) : hooked;
    if (isProvided(found)) return this.#sources.builtin(found);
    try {
      return this.load(found, parent);
    } catch (thrown) {
      const placeholder = this.#sources.addons.placeholderFor(found, this.#filenameOf(parent), thrown);
      if (placeholder === null) throw thrown;
      return placeholder.exports;
    }
  }

  /** Returns the file's exports. `text`, if given, replaces the file's contents. */
  load(path: string, parent: ScriptModule | null | undefined, text?: string): unknown {
    const { Module } = this;
    const known = Module._cache[path];
    if (known !== undefined) {
      if (parent && !parent.children.includes(known)) parent.children.push(known);
      return known.exports;
    }
    const module = Object.assign(new Module(path, parent), { filename: path });
    if (parent === null) {
      this.main = Object.assign(module, { id: '.' });
      Object.assign(this.#sources.process.self, { mainModule: module });
    }
    Module._cache[path] = module;
    try {
      const standIn = standInFor(path);
      if (standIn !== undefined) module.exports = this.standIn(standIn, path);
      else if (text === undefined) module.load(path);
      else module._compile(text, path);
    } catch (thrown) {
      Reflect.deleteProperty(Module._cache, path);
      throw thrown;
    }
    module.loaded = true;
    return module.exports;
  }
  #textOf(path: string): string {
    const { hooks } = this.#sources;
    return hooks.hasSync ? hooks.loadRequired(pathToFileURL(path).href) : this.#sources.textOf(path);
  }
  #compile(module: ScriptModule, text: string, path: string): unknown {
    const code = this.#sources.codeOf(path, text);
    module.filename ??= path;
    if (code.kind === 'script') return this.#sources.evaluate(code, module, this.requireOf(module));
    return (module.exports = this.#sources.exportsOf(code));
  }
  #json(path: string): unknown {
    const text = this.#textOf(path);
    try {
      return jsonOf(path, text);
    } catch (thrown) {
      (thrown as Error).message = `${path}: ${(thrown as Error).message}`;
      throw thrown;
    }
  }

  /** A `require` that resolves `by`, the program's package that replaces `what`. Throws if that is not installed. */
  #finding(by: string | null, what: string, near: readonly string[]): Require {
    const { process, addons } = this.#sources;
    const isThere = (require: Require): boolean => attempt(() => by === null || require.resolve(by) !== '', false);
    const places = [process.command.argv[1] ?? this.#sources.generatedEntry() ?? this.#filenameOf(), ...near];
    const require = places.map((from) => this.requireOf(from)).find(isThere);
    if (require === undefined) {
      throw addons.refusal(what, `for which "${by}" stands in where it is installed: npm install --save-dev ${by}`);
    }
    process.say(`${by ?? 'Node.js'} stands in for ${what}`);
    return require;
  }
  /**
   * The exports that replace the addon at `path`, or a built-in module. For a built-in module the replacing package is
   * loaded lazily, since a program may import the module and never use it.
   */
  standIn(standIn: StandIn, path?: string): unknown {
    const { addon, by } = standIn;
    if (needsAtomicSyncs(standIn)) this.#sources.process.host.disk.protectSyncs();
    const found = path === undefined ? null : this.#finding(by, `the native addon of ${addon}`, [path]);
    const { makeAddon } = this.load(fileOfStandIn(standIn), undefined) as { readonly makeAddon: MakeAddon };
    const load = found ?? ((name: string): unknown => this.#finding(by, addon, [])(name));
    return makeAddon(load);
  }
}
