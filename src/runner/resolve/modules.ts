/**
 * Decides which user modules (systems, workloads and faults named by path) may be loaded. A path on the command line is
 * trusted. A path in a file (a run, schedule or campaign) may be untrusted, and must pass `trustedReference`.
 */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, realpath, stat } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import type { ModuleRecord, ModuleRecords } from '../../store/plan.ts';
import { exportsOf, isExported } from './exports.ts';
import { quote } from '../../core/shell.ts';
import { isComposeFile } from '../../definitions/test-suite.ts';
import { isInFolder } from '../../core/paths.ts';
import { isModulePath } from './module-path.ts';

/** A stored run is of an earlier version of the user's module. */
export class ChangedModule extends UsageError {}

/** The kinds of module, which are also the names of their exports. */
export type ModuleKind = 'system' | 'workload' | 'fault';

export { isModulePath };

/** Where a reference comes from. */
export interface Source {
  /** The path of the file, or of the run's directory. */
  readonly source: string;
  /** The file's `modules` field, not validated. */
  readonly modules: unknown;
}

/**
 * Resolves a reference that was read from a file. A bundled name is returned unchanged. A module path is accepted only
 * if it is inside the current project, its hash matches the recorded one, and it did not arrive together with the file.
 * No code runs during the check. Any other module gets a UsageError that says how to name it on the command line.
 *
 * The hash covers only the module's own file. Its imports are the project's current code.
 */
export async function trustedReference(
  kind: ModuleKind,
  reference: string,
  { source, modules }: Source,
): Promise<string> {
  if (!isModulePath(reference)) return reference;
  const refused = (why: string, Kind = UsageError): UsageError =>
    new Kind(
      `${source} names the ${kind} module ${reference}, which is not loaded: ${why}. ` +
        `If you know and trust that code, name it yourself: --${kind === 'fault' ? 'faults' : kind} <path>`,
    );

  const record = recordFor(reference, modules);
  if (record === null) throw refused('no hash of its content was recorded');
  const root = projectRoot(isComposeFile(reference));
  if (root === null) throw refused('there is no project here (no package.json in this directory or above it)');
  const module = resolve(root, record.path);
  const why = isAbsolute(record.path) || module === root ? outside : await whyNotOwn(root, module, source);
  if (why !== null) throw refused(why);
  if (isComposeFile(module) !== isComposeFile(reference)) throw refused(`its record is that of ${record.path}`);
  if (!(await stat(module)).isFile()) throw refused(`there is no file ${record.path} here`);
  const text = await readFile(module);
  if (hashOf(text) !== record.sha256) throw refused('it has changed since the run', ChangedModule);
  // Many modules have side effects on import, so load only one that has the expected export.
  // A compose file runs only if it has tests.
  const exported = kind === 'system' && isComposeFile(module) ? [kind] : await exportsOf(text.toString());
  if (typeof exported === 'string') throw refused(`it can't be parsed: ${exported}`);
  if (!exported.includes(kind) && (await isExported(module, kind)) !== true)
    throw refused(`it does not export "${kind}"`);
  if (resolve(reference) === module) return reference;
  const path = relative(process.cwd(), module);
  return path.startsWith('..') ? path : `.${sep}${path}`;
}

const outside = 'it is outside the present project';

/** Why the code at `path` may not be the user's own, but chosen or brought by the run at `source`; null if it is theirs. */
export async function whyNotOwn(root: string, path: string, source: string): Promise<string | null> {
  // Check this before any file system call: merely looking up a network path would contact that machine.
  if (!isInFolder(path, root)) return outside;
  const [realRoot, real, realSource] = await Promise.all([realpath(root), realPath(path), realPath(source)]);
  if (real === null) return `there is no file ${relative(root, path)} here`;
  if (!isInFolder(real, realRoot)) return 'it is a link to a place outside the present project';
  const isTogether = realSource !== null && cameTogether(realRoot, real, realSource);
  return isTogether ? 'it lies in the same folder as the run and may have come with it' : null;
}

/** The system, workload and faults of a run, schedule or campaign, as bundled names or module paths. */
export interface Extensions {
  readonly system: string;
  /** Null: drawn for each run. */
  readonly workload: string | null;
  readonly faults: readonly string[];
}

/** Overrides from the command line. */
export type NamedExtensions = { readonly [Part in keyof Extensions]?: NonNullable<Extensions[Part]> };

/**
 * Resolves the references recorded in the file or directory `source`. Faults in `named` replace all recorded fault
 * modules. Throws a UsageError for a module that `trustedReference` refuses.
 */
export async function trustedExtensions(
  { system, workload, faults, modules }: Extensions & { readonly modules?: unknown },
  source: string,
  named: NamedExtensions,
): Promise<Extensions> {
  const trusted = (kind: ModuleKind, reference: string): Promise<string> =>
    trustedReference(kind, reference, { source, modules });
  const byPath = named.faults ?? (await Promise.all(faults.filter(isModulePath).map((path) => trusted('fault', path))));
  return {
    system: named.system ?? (await trusted('system', system)),
    workload: workload === null ? null : (named.workload ?? (await trusted('workload', workload))),
    faults: [...faults.filter((fault) => !isModulePath(fault)), ...byPath],
  };
}

/**
 * ` --system ./mine.ts`, for a printed command that repeats a run, so that it still works after the module has changed.
 */
export function extensionOptions({ system, workload, faults }: Extensions): string {
  return Object.entries({ system: [system], workload: [workload ?? ''], faults })
    .map(([name, references]) => [name, references.filter(isModulePath)] as const)
    .map(([name, paths]) => (paths.length === 0 ? '' : ` --${name} ${quote(paths.join(','))}`))
    .join('');
}

/**
 * The path and hash of each module, for a run's record. Modules outside the project get none, and must be named again.
 */
export async function moduleRecords(named: Extensions): Promise<{ readonly modules?: ModuleRecords }> {
  const root = projectRoot(isComposeFile(named.system));
  if (root === null) return {};
  const references = [named.system, named.workload ?? '', ...named.faults];
  const inside = references.filter((reference) => isModulePath(reference) && isInFolder(resolve(reference), root));
  if (inside.length === 0) return {};
  const records = inside.map(async (reference) => {
    const path = relative(root, resolve(reference)).replaceAll(sep, '/');
    return [reference, { path, sha256: hashOf(await readFile(reference)) }] as const;
  });
  return { modules: Object.fromEntries(await Promise.all(records)) };
}

/** The nearest directory with a `package.json`, from the working directory upwards. For other languages, `.git` does too. */
function projectRoot(isAnyLanguage: boolean): string | null {
  for (let directory = process.cwd(); ; directory = dirname(directory)) {
    if (existsSync(join(directory, 'package.json'))) return directory;
    if (isAnyLanguage && existsSync(join(directory, '.git'))) return directory;
    if (dirname(directory) === directory) return null;
  }
}

function recordFor(reference: string, modules: unknown): ModuleRecord | null {
  if (typeof modules !== 'object' || modules === null || !Object.hasOwn(modules, reference)) return null;
  const record = (modules as Readonly<Record<string, Partial<ModuleRecord> | null>>)[reference];
  return typeof record?.path === 'string' && typeof record.sha256 === 'string' ? (record as ModuleRecord) : null;
}

const segments = (from: string, to: string): readonly string[] => relative(from, to).split(sep);

/** Whether both are in the same top-level folder of the project, as when a downloaded archive was unpacked there. */
function cameTogether(root: string, module: string, source: string): boolean {
  const [folder, ...below] = segments(root, module);
  const [first] = segments(root, source);
  return first === '' || (below.length > 0 && folder === first);
}

const realPath = (path: string): Promise<string | null> => realpath(path).catch(() => null);

const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex');
