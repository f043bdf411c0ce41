/** `node:module` for simulated programs, on top of the simulator's module loader. */

import realModule, { builtinModules, constants, isBuiltin, SourceMap, stripTypeScriptTypes } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Registered } from '../loader/hooks.ts';
import { loaderOf } from '../loader/load.ts';
import { pathsOf, type ScriptModule } from '../loader/require.ts';
import { unguarded } from '../../os/isolation/fence.ts';
import type { Process } from '../../os/process.ts';

const insides = realModule as unknown as {
  readonly wrapper: readonly string[];
  _nodeModulePaths(folder: string): readonly string[];
};

const nothing = (): undefined => undefined;

const same = {
  builtinModules,
  constants,
  isBuiltin,
  SourceMap,
  stripTypeScriptTypes,
  // Files are compiled once for all processes, and stacks follow source maps in any case.
  findSourceMap: nothing,
  flushCompileCache: nothing,
  getCompileCacheDir: nothing,
  setSourceMapsSupport: nothing,
  enableCompileCache: () => ({ status: constants.compileCacheStatus.DISABLED }),
  getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
  /** Undocumented, but tools use it to find a project's packages. */
  _nodeModulePaths: (folder: string) => insides._nodeModulePaths(folder),
  findPackageJSON: (...given: Parameters<typeof realModule.findPackageJSON>) =>
    unguarded(() => realModule.findPackageJSON(...given)),
};

interface Registering {
  readonly parentURL?: string | URL;
  readonly data?: unknown;
}

/** As in Node, `node:module` exports the `Module` class itself. */
export function moduleOf(process: Process): object {
  const loader = loaderOf(process);
  const { Module } = loader.scripts;
  return Object.assign(Module, same, {
    Module,
    _pathCache: {},
    globalPaths: [],
    wrap: realModule.wrap,
    wrapper: [...insides.wrapper],
    // Tracers call these to locate a package.
    _resolveLookupPaths(name: string, parent?: Partial<ScriptModule>): readonly string[] | null {
      const from = parent?.filename ?? join(process.directory, 'file.js');
      return isBuiltin(name) ? null : name.startsWith('.') ? [dirname(from)] : pathsOf(from);
    },
    _findPath: (name: string, folders: readonly string[]) => loader.scripts.foundIn(folders, name) ?? false,
    createRequire: (from: string | URL) =>
      loader.requireFrom(from instanceof URL || from.startsWith('file:') ? fileURLToPath(from) : from),
    runMain: (path = process.command.argv[1] ?? '') => void loader.runFile(path),
    registerHooks: (hooks: Registered) => loader.hooks.add(hooks),
    register(name: string | URL, parent?: string | URL | Registering, more?: Registering): void {
      const warning = '`module.register()` is deprecated. Use `module.registerHooks()` instead.';
      process.own('DEP0205', () => process.warn(warning, 'DeprecationWarning', 'DEP0205'));
      const isPlace = typeof parent === 'string' || parent instanceof URL;
      const { parentURL = 'data:', data } = isPlace ? { ...more, parentURL: parent } : (parent ?? {});
      loader.register(String(name), String(parentURL), data);
    },
    syncBuiltinESMExports: () => loader.syncBuiltins(),
  });
}
