/** Installs one version of a case as a project of its own, outside the repository. */

import { createHash } from 'node:crypto';
import { existsSync, globSync } from 'node:fs';
import { cp, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { filesOf, foldersOf, type Case } from './cases.ts';
import { installers, registryDate, type Patch, type Side } from './registries.ts';

export const defaultCache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'clew-known-bugs');

/** Returns the project's folder. Packages are installed only if the versions have changed since the last time. */
export async function install(one: Case, side: Side, cache: string, checkout: string, patch?: Patch): Promise<string> {
  const project = join(cache, one.name, side);
  const versions = { ...one.dependencies, ...one[side] };
  const hash = createHash('sha256').update(JSON.stringify([versions, registryDate]));
  if (one.previous !== undefined) hash.update(JSON.stringify(one.previous));
  if (patch !== undefined) hash.update(patch.id);
  // Installing compiles the sources, or reads their imports.
  const folders = foldersOf(one);
  const sources = folders.flatMap((folder) =>
    globSync(join(folder, '**/{go.mod,go.sum,*.go,*.java,Cargo.*,*.rs,build.mjs}')).sort(),
  );
  sources.push(...filesOf(one).map(({ source }) => source));
  for (const path of sources) hash.update(await readFile(path));
  const stamp = join(cache, one.name, `${side}.installed`);
  const wanted = hash.digest('hex');
  const isInstalled = existsSync(project) && existsSync(stamp) && (await readFile(stamp, 'utf8')) === wanted;

  if (!isInstalled) for (const path of [stamp, project]) await rm(path, { recursive: true, force: true });
  const omitted = ['case.json', ...(isInstalled ? ['go.mod', 'go.sum'] : [])];
  const filter = (path: string): boolean => !omitted.includes(basename(path));
  // With new timestamps, Clew would build a Go program again.
  for (const folder of folders) await cp(folder, project, { recursive: true, preserveTimestamps: true, filter });
  for (const { source, target } of filesOf(one)) await cp(source, join(project, target), { preserveTimestamps: true });
  if (!isInstalled) {
    const manifest = { private: true, type: 'module', dependencies: one.registry === 'npm' ? versions : {} };
    await writeFile(join(project, 'package.json'), JSON.stringify(manifest, null, 2));
    await installers[one.registry]({ one, side, cwd: project, versions, patch });
    if (existsSync(join(project, 'build.mjs'))) await execa(process.execPath, ['build.mjs'], { cwd: project });
    await writeFile(stamp, wanted);
  }
  // The simulator never reads an addon, but a package fails on import if the file is missing.
  for (const addon of one.addons ?? []) {
    const path = join(project, 'node_modules', addon);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, '', { flag: 'a' });
  }
  await link(checkout, project, 'clew');
  await link(join(checkout, 'node_modules/fast-check'), project, 'fast-check');
  return project;
}

async function link(target: string, project: string, name: string): Promise<void> {
  const path = join(project, 'node_modules', name);
  await mkdir(join(project, 'node_modules'), { recursive: true });
  await rm(path, { recursive: true, force: true });
  await symlink(target, path);
}
