/** Reads a project and its images once for a command, so that all runs and threads of a campaign have the same. */

import { readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';
import { attempt } from '../../../core/errors.ts';
import { loadImage, type Image } from '../../images/load.ts';
import { digestOfValue } from '../../images/store.ts';
import type { Project } from './project.ts';
import { loadProject } from './read.ts';

export interface ProjectSource {
  /** Stands for the file and the variables that it was read with. */
  readonly key: string;
  readonly name: string;
  readonly folder: string;
  readonly project: Project;
}

/** Prints a line before the first run, such as a slow step. */
export function announce(line: string): void {
  if (isMainThread) process.stderr.write(`compose: ${line}\n`);
}

/** Threads that start later get a copy of the value. */
export async function oncePerProcess<Value extends object>(key: string, make: () => Promise<Value>): Promise<Value> {
  const value = (getEnvironmentData(`clew ${key}`) as Value | undefined) ?? (await make());
  setEnvironmentData(`clew ${key}`, value);
  return value;
}

/** `file` is relative to the definition's `module`. */
export function projectSource(module: string, file: string): Promise<ProjectSource> {
  const path = resolve(dirname(module), file);
  // A worker keeps the project that its campaign began with.
  const inherited = isMainThread ? undefined : (getEnvironmentData(`clew ${path}`) as string | undefined);
  const key = inherited ?? digestOfValue([path, attempt(() => readFileSync(path, 'utf8'), ''), process.env]);
  setEnvironmentData(`clew ${path}`, key);
  return oncePerProcess(key, async () => {
    if (path === module) announce(`reading ${basename(path)}`);
    const { folder, project } = await loadProject(module, file);
    const name =
      project.name ??
      basename(folder)
        .toLowerCase()
        .replaceAll(/[^\w-]/g, '');
    // Compose prints each dollar sign twice.
    return { key, name, folder, project: JSON.parse(JSON.stringify(project).split('$$').join('$')) as Project };
  });
}

export const imageNameOf = ({ name = 'clew', services }: Project, service: string): string =>
  services[service]?.image ?? `${name}-${service}`;

export function imageOf({ key, project }: ProjectSource, service: string): Promise<Image> {
  const name = imageNameOf(project, service);
  return oncePerProcess(`${key} image ${name}`, () => loadImage(name, announce));
}
