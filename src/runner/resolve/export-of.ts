/** Loads what a user's module exports under a fixed name. */

import { access, constants, readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { clewCommand } from '../../core/shell.ts';
import { exportsOf, isExported } from './exports.ts';
import { importModule } from './load-module.ts';

type ExportName = 'system' | 'workload' | 'fault' | 'checker';

/** The absolute path of a module. Throws a UsageError if it can't be read. */
export async function moduleAt(path: string, name: string): Promise<string> {
  const module = resolve(path);
  await access(module, constants.R_OK).catch((thrown: unknown) => {
    if ((thrown as NodeJS.ErrnoException).code === 'EACCES')
      throw new UsageError(`this user may not read the ${name} file ${module}`);
    throw new UsageError(`no such ${name} file: ${module}`);
  });
  return module;
}

/** The export `name` of the module at `path`, unchecked. Throws a UsageError if it is missing. */
export async function exportOf(
  path: string,
  name: ExportName,
): Promise<{ readonly module: string; readonly value: unknown }> {
  const module = await moduleAt(path, name);
  // Check before importing: a service's own entry point would start the service.
  if ((await isExported(module, name)) === false) throw await notExported(module, name);
  const value = (await importModule(module))[name];
  if (value === undefined) throw await notExported(module, name);
  return { module, value };
}

/** Says what a module exports instead, and how to get what is missing. */
async function notExported(module: string, name: ExportName): Promise<UsageError> {
  const text = await readFile(module, 'utf8');
  const exported = await exportsOf(text);
  const others = (typeof exported === 'string' ? [] : exported).join(', ') || 'nothing';
  const what = `${module} does not export "${name}" (it exports ${others})`;
  if (name !== 'system') return new UsageError(what);
  if (/\bdefineSystem\s*\(/.test(text))
    return new UsageError(`${what}: write "export const system = defineSystem({ … })"`);
  return new UsageError(
    `${what}, and was not run. A service needs a separate definition that says how to start and call it: ` +
      `"${clewCommand()} init --service my-tests" makes a project with one`,
  );
}
