/** Finds an image of a compose project that is older than its sources. A pass of it says nothing about the changed code. */

import { lstatSync } from 'node:fs';
import { relative, resolve } from 'node:path';

import { execa } from 'execa';

import { fieldsOf, type Json } from '../../../core/json.ts';
import type { Doubt } from '../../cluster.ts';
import { imageNameOf, type ProjectSource } from './source.ts';

/** Editing these changes the test, or only the text about the system. */
const notSources = /(?:\.clew\.\w+|clew\.config\.\w+|compose[^/]*\.ya?ml|\.md)$/;

/**
 * In ms since 1970; Infinity if the engine does not say. A build whose steps are all cached keeps the image's time of
 * creation, but tags it again.
 */
async function lastBuildOf(image: string): Promise<number> {
  const { openEngine } = await import('../../docker/engine.ts');
  const { docker } = await openEngine();
  const { Metadata } = (await docker.getImage(image).inspect()) as { readonly Metadata?: Json };
  const { LastTagTime: time } = fieldsOf(Metadata ?? null);
  const ms = typeof time === 'string' ? Date.parse(time) : NaN;
  // An image that was never tagged here has the year 1.
  return ms > 0 ? ms : Infinity;
}

/** Only those that git tracks: the others are mostly results, such as logs and the store. */
async function sourcesIn(context: string): Promise<readonly string[]> {
  const { stdout, failed } = await execa('git', ['-C', context, 'ls-files', '-z'], { reject: false });
  return failed
    ? []
    : stdout.split('\0').flatMap((path) => (path === '' || notSources.test(path) ? [] : resolve(context, path)));
}

/** `module` has the definition. */
export async function staleImages(
  { project, folder }: Pick<ProjectSource, 'project' | 'folder'>,
  module: string,
  builtAtMs = lastBuildOf,
): Promise<readonly Doubt[]> {
  for (const [service, { build }] of Object.entries(project.services)) {
    if (build === undefined) continue;
    const context = typeof build === 'string' ? build : (fieldsOf(build as Json)['context'] ?? '.');
    const image = imageNameOf(project, service);
    const builtMs = await builtAtMs(image).catch(() => Infinity);
    // A time in the future comes from another clock, and no build would catch up with it.
    const isNewer = (path: string): boolean => {
      const changedMs = lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
      return path !== module && changedMs > builtMs && changedMs < Date.now() + 1000;
    };
    const changed = (await sourcesIn(resolve(folder, context as string))).find(isNewer);
    if (changed === undefined) continue;
    const reason = `${relative(folder, changed)} has changed since the image ${image} was built; run "docker compose build"`;
    return [{ name: 'current-images', reason }];
  }
  return [];
}
