/** Resolves module specifiers to files, by Node's rules. */

import { statSync } from 'node:fs';
import Module, { isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { mappedFile, typedFile } from '../../../core/typescript/tsconfig.ts';
import { manifestIn } from '../../../core/workspaces.ts';
import { unguarded } from '../../os/isolation/fence.ts';
import { packageOf } from '../../../cluster/nodejs/packages.ts';
import { nodeError } from '../../os/system-error.ts';

interface Resolver {
  _resolveFilename(
    name: string,
    from: { readonly id: string; readonly filename: string; readonly paths: readonly string[] },
    isMain: boolean,
    options?: { readonly conditions: ReadonlySet<string> },
  ): string;
  _nodeModulePaths(folder: string): readonly string[];
}
const resolver = Module as unknown as Resolver;

export type Verb = 'import' | 'require';

/** Whether Clew runs from its TypeScript sources, which an installed package never does. */
const isSource = import.meta.url.endsWith('.ts');
const own = fileURLToPath(import.meta.url);
const conditions = new Set(['node', 'import', 'module-sync', 'node-addons', ...(isSource ? ['clew-source'] : [])]);

/**
 * A cache by importing file and then by specifier. Joining both into one key would take longer than the two lookups.
 */
const known = { import: new Map<string, Map<string, string>>(), require: new Map<string, Map<string, string>>() };

/** The path of the file, or the `node:` URL of a built-in module that `imports` of package.json names. Throws what Node throws if there is none. */
export function fileOf(name: string, from: string, verb: Verb): string {
  const find = (): string =>
    verb === 'import' && /^(?:\.\.?\/|\/|file:)/.test(name) ? exactFile(name, from) : searched(name, from, verb);
  const names = known[verb].getOrInsertComputed(from, () => new Map<string, string>());
  return names.getOrInsertComputed(name, () => unguarded(find));
}

function searched(name: string, from: string, verb: Verb): string {
  const mapped = mappedFile(name, from);
  if (mapped !== null) return mapped;
  // Clew's own entry points, which a project need not have installed.
  const parent = /^clew(?:\/|$)/.test(name) ? own : from;
  const paths = resolver._nodeModulePaths(dirname(parent));
  if (verb === 'import' || parent === own) {
    // Node caches resolutions by these paths and ignores the conditions, so imports need a list of their own.
    const module = { id: parent, filename: parent, paths: [...paths, '/import'] };
    try {
      return resolver._resolveFilename(name, module, false, { conditions });
    } catch (thrown) {
      const { code, message } = thrown as NodeJS.ErrnoException;
      // This is the resolver of `require`, which treats every target of `imports` as a file.
      if (code === 'ERR_INVALID_URL_SCHEME') return builtinFor(name, from);
      if (code !== 'MODULE_NOT_FOUND') throw thrown;
      const text = message.startsWith('Cannot find module')
        ? `Cannot find package '${name}' imported from ${from}`
        : message;
      throw nodeError('ERR_MODULE_NOT_FOUND', text);
    }
  }
  try {
    return resolver._resolveFilename(name, { id: from, filename: from, paths }, false);
  } catch (thrown) {
    const typed = typedFile(join(dirname(from), name), from);
    if (name.startsWith('.') && typed !== null) return typed;
    throw thrown;
  }
}

/** The first target of an entry of `imports` whose conditions hold. */
function targetOf(entry: unknown): string | undefined {
  if (typeof entry !== 'object' || entry === null) return typeof entry === 'string' ? entry : undefined;
  return Object.entries(entry)
    .filter(([condition]) => Array.isArray(entry) || condition === 'default' || conditions.has(condition))
    .map(([, nested]) => targetOf(nested))
    .find((target) => target !== undefined);
}

/** The built-in module that a name such as `#http` stands for. */
function builtinFor(name: string, from: string): string {
  const imports = (manifestIn(packageOf(from))['imports'] ?? {}) as Readonly<Record<string, unknown>>;
  const matching = Object.keys(imports).flatMap((key) => {
    const [prefix = '', suffix] = key.split('*');
    const matches = suffix === undefined ? key === name : name.startsWith(prefix) && name.endsWith(suffix);
    return matches ? [{ key, prefix, star: name.slice(prefix.length, name.length - (suffix ?? '').length) }] : [];
  });
  const [best] = matching.sort((a, b) => b.prefix.length - a.prefix.length || b.key.length - a.key.length);
  const target = best && targetOf(imports[best.key])?.replaceAll('*', best.star);
  if (target !== undefined && isBuiltin(target)) return target.replace(/^(?!node:)/, 'node:');
  throw nodeError(
    'ERR_INVALID_URL_SCHEME',
    `'${name}' imported from ${from} is neither a file nor a built-in module`,
    TypeError,
  );
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Resolves a relative or absolute specifier of `import`. */
function exactFile(name: string, from: string): string {
  const path = fileURLToPath(new URL(name, pathToFileURL(from)));
  if (isFile(path)) return path;
  const typed = typedFile(path, from);
  if (typed !== null) return typed;
  const isFolder = statSync(path, { throwIfNoEntry: false }) !== undefined;
  const message = isFolder
    ? `Directory import '${path}' is not supported resolving ES modules imported from ${from}`
    : `Cannot find module '${path}' imported from ${from}`;
  throw nodeError(isFolder ? 'ERR_UNSUPPORTED_DIR_IMPORT' : 'ERR_MODULE_NOT_FOUND', message);
}
