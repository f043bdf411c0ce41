/** Finds an image by its name: in the archives of `CLEW_IMAGES`, or else in the Docker engine. It never pulls or builds. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, delimiter, join, resolve } from 'node:path';
import { messageOf, UsageError } from '../../core/errors.ts';
import { importPath, importStream, simulatedPlatform, type ImageManifest } from './archive.ts';
import { stackLayers } from './layers.ts';
import { recordsOf, type Chunks } from './store.ts';
import type { ImageDirectory } from './tree.ts';

export interface Image extends ImageManifest {
  readonly root: ImageDirectory;
}

interface Source {
  /** For messages. */
  readonly title: string;
  /** Changes with its content. */
  readonly version: string;
  readonly read: () => Promise<readonly ImageManifest[]>;
  readonly isWanted: (image: ImageManifest) => boolean;
}

const catalogues = recordsOf<readonly ImageManifest[]>('catalogue');

/** `redis:latest` for `docker.io/library/redis`. */
function canonical(name: string): string {
  const short = name.replace(/^(?:docker\.io\/|localhost\/)?(?:library\/)?/, '');
  return /:[^/]+$/.test(short) ? short : `${short}:latest`;
}

const isLayout = (path: string): boolean => existsSync(join(path, 'index.json'));
const archiveEnding = /\.(?:tar(?:\.gz|\.zst)?|tgz)$/;

function archivesAt(path: string): readonly string[] {
  if (!existsSync(path)) throw new UsageError(`CLEW_IMAGES names ${path}, which does not exist`);
  if (isLayout(path) || !statSync(path).isDirectory()) return [path];
  const inside = readdirSync(path).map((name) => join(path, name));
  return inside.filter((one) => archiveEnding.test(one) || isLayout(one)).toSorted();
}

function archiveSource(path: string, name: string): Source {
  const { size, ctimeMs } = statSync(isLayout(path) ? join(path, 'index.json') : path);
  const stem = basename(path).replace(archiveEnding, '');
  return {
    title: `the image archive ${path}`,
    version: `${resolve(path)} ${size} ${ctimeMs}`,
    read: () => importPath(path),
    isWanted({ names, digest }) {
      // A layout often has only a tag, or no name at all.
      const byFile = names.length === 0 ? [stem] : names.map((tag) => `${stem}:${tag}`);
      return [digest, ...names, ...byFile].some((one) => canonical(one) === canonical(name));
    },
  };
}

async function engineSource(name: string): Promise<Source> {
  const { openEngine, statusOf } = await import('../docker/engine.ts');
  try {
    const { docker } = await openEngine();
    const { Id } = await docker.getImage(name).inspect();
    const read = async () => importStream((await docker.getImage(Id).get()) as Chunks);
    return { title: `the image ${name}`, version: Id, read, isWanted: () => true };
  } catch (thrown) {
    throw new UsageError(
      statusOf(thrown) === 404
        ? `the image ${name} is not on this machine: run "docker compose build" or "docker compose pull", or name its archive in CLEW_IMAGES`
        : `the image ${name} is in no archive of CLEW_IMAGES, and ${messageOf(thrown)}`,
    );
  }
}

async function imageIn({ title, version, read, isWanted }: Source, say: (line: string) => void): Promise<Image | null> {
  const assemble = (all: readonly ImageManifest[]): Image | null => {
    const wanted = all.filter(isWanted);
    const manifest = wanted.find(({ platform }) => platform === simulatedPlatform) ?? wanted[0];
    const root = manifest && stackLayers(manifest.layers);
    return root ? { ...manifest, root } : null;
  };
  try {
    const known = catalogues.get(version);
    const cached = assemble(known ?? []);
    if (cached !== null || known?.some(isWanted) === false) return cached;
    say(`copying ${title} into the cache`);
    const all = await read();
    catalogues.set(version, all);
    return assemble(all);
  } catch (thrown) {
    if (thrown instanceof UsageError) throw new UsageError(`${title} is refused: ${thrown.message}`);
    const problem =
      (thrown as NodeJS.ErrnoException).syscall === undefined ? 'is damaged' : "can't be copied into the cache";
    throw new UsageError(`${title} ${problem}: ${messageOf(thrown)}`);
  }
}

/** Throws a UsageError if the image is missing or damaged. `say` announces slow work. */
export async function loadImage(name: string, say: (line: string) => void): Promise<Image> {
  for (const path of (process.env['CLEW_IMAGES'] ?? '').split(delimiter).filter(Boolean).flatMap(archivesAt)) {
    const image = await imageIn(archiveSource(path, name), say);
    if (image !== null) return image;
  }
  const image = await imageIn(await engineSource(name), say);
  if (image === null) throw new UsageError(`the Docker engine has exported nothing for the image ${name}`);
  return image;
}
