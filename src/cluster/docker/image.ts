/**
 * Creates images from scratch, without a registry or a build: the running Node.js binary, or tools such as `nft`, plus
 * their shared libraries. The images are named by a hash of their content, kept across runs, and removed by
 * `cleanDocker({ images: true })`. Where this machine has no such binaries for the engine, images come from a registry.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

import { pack, type Pack } from 'tar-stream';

import { messageOf, RunError } from '../../core/errors.ts';
import { librariesInRoot } from '../shared-libraries.ts';
import { engineMessageOf, type Engine, engineDoes, unlessStatus } from './engine.ts';
import { imageLabel } from './owner.ts';
import { loginFor } from './user-config.ts';

/** An image and where Node.js is in it. */
export interface NodeImage {
  readonly image: string;
  readonly node: string;
}

/** The image to pull where this machine's binaries can't run in containers. */
export const registryImage: NodeImage = { image: 'node:26-slim', node: '/usr/local/bin/node' };

/** The image that nodes run in. It is created if it does not exist. */
export async function nodeImage(engine: Engine): Promise<NodeImage> {
  if (!engine.runsOurPrograms) {
    await pull(engine, registryImage.image);
    return registryImage;
  }
  return { image: await imageOf(engine, 'node', new Map([['/bin/node', process.execPath]])), node: '/bin/node' };
}

/**
 * An image with these programs (path in the image -> local file) and their libraries. It is created if it does not
 * exist. If two programs have different libraries of one name, both get that of the first.
 */
export async function imageOf(
  engine: Engine,
  purpose: 'node' | 'sidecar',
  programs: ReadonlyMap<string, string>,
): Promise<string> {
  const libraries = await Promise.all(programs.values().map(librariesInRoot));
  const files = new Map([...libraries.toReversed().flatMap((some) => [...some]), ...programs]);
  const image = `clew-${purpose}:${await fingerprint(files)}`;
  if (await exists(engine, image)) return image;
  const archive = pack();
  const sending = fill(archive, files);
  try {
    const progress = await engine.docker.importImage(Readable.from(archive), {
      // The tag is part of `repo`, because Podman takes no separate `tag` parameter.
      repo: image,
      changes: [`LABEL ${imageLabel}=${purpose}`],
    });
    await followed(engine, progress);
    await sending;
  } catch (error) {
    archive.destroy();
    await sending.catch(() => undefined);
    throw new RunError(`docker: import of the image ${image} failed: ${engineMessageOf(error)}`);
  }
  return image;
}

/** The shell command that installs packages in an image of Debian. */
export const aptInstall = (...packages: readonly string[]): string =>
  `apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')} && rm -rf /var/lib/apt/lists`;

/** An image that is `base` after the shell command `install`. It is built if it does not exist. */
export async function derivedImage(engine: Engine, purpose: 'sidecar', base: string, install: string): Promise<string> {
  const dockerfile = `FROM ${base}\nRUN ${install}\nLABEL ${imageLabel}=${purpose}\n`;
  const image = `clew-${purpose}:${createHash('sha256').update(dockerfile).digest('hex').slice(0, 12)}`;
  if (await exists(engine, image)) return image;
  await pull(engine, base);
  const context = pack();
  context.entry({ name: 'Dockerfile' }, dockerfile);
  context.finalize();
  const building = engine.docker.buildImage(Readable.from(context), { t: image, forcerm: true });
  await engineDoes(
    `building the image ${image}`,
    building.then((progress) => followed(engine, progress)),
  );
  return image;
}

/** Pulls an image unless it exists, with the user's credentials for its registry. */
export async function pull(engine: Engine, image: string, environment = process.env): Promise<void> {
  if (await exists(engine, image)) return;
  let noLogin = '';
  const login = await loginFor(image, environment).catch((thrown: unknown) => {
    // Most images are public, so try without a login.
    noLogin = `; ${messageOf(thrown)}`;
    return undefined;
  });
  try {
    await followed(engine, await engine.docker.pull(image, { authconfig: login }));
  } catch (thrown) {
    throw new RunError(`docker: pulling ${image}: ${engineMessageOf(thrown)}${noLogin}`);
  }
}

const exists = ({ docker }: Engine, image: string): Promise<boolean> =>
  engineDoes(`looking for the image ${image}`, unlessStatus([404], docker.getImage(image).inspect()));

/** `error` is deprecated since API 1.48; older engines and Podman may send nothing else. */
interface ProgressEvent {
  readonly error?: string;
  readonly errorDetail?: { readonly code?: number; readonly message?: string };
}

const errorIn = ({ error, errorDetail }: ProgressEvent): string | undefined =>
  errorDetail?.message ?? error ?? (errorDetail?.code === undefined ? undefined : `error ${errorDetail.code}`);

/** Resolves when the engine's progress stream ends, and rejects if it reports an error. */
function followed(engine: Engine, progress: NodeJS.ReadableStream): Promise<void> {
  return new Promise((resolve, reject) => {
    engine.docker.modem.followProgress(progress, (error, events: readonly ProgressEvent[] | null) => {
      const reason = error?.message ?? events?.map(errorIn).find((message) => message !== undefined);
      if (reason === undefined) resolve();
      else reject(new Error(reason));
    });
  });
}

async function fill(archive: Pack, files: ReadonlyMap<string, string>): Promise<void> {
  archive.entry({ name: 'tmp/', type: 'directory', mode: 0o1777 });
  for (const [path, file] of files) {
    const { size } = await stat(file);
    const entry = archive.entry({ name: path.slice(1), size, mode: 0o755 });
    await pipeline(createReadStream(file, { highWaterMark: 1 << 20 }), entry);
  }
  archive.finalize();
}

const sampleBytes = 64 * 1024;
const sampleEvery = 1024 * 1024;

/**
 * Hashes paths, sizes and the first 64 KiB of every MiB. Reading all of Node.js would add a third of a second to each
 * run.
 */
async function fingerprint(files: ReadonlyMap<string, string>): Promise<string> {
  const hash = createHash('sha256');
  const buffer = Buffer.alloc(sampleBytes);
  for (const [path, file] of [...files].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const handle = await open(file);
    try {
      const { size } = await handle.stat();
      hash.update(`${path} ${size}\n`);
      for (let position = 0; position < size; position += sampleEvery) {
        const { bytesRead } = await handle.read(buffer, 0, sampleBytes, position);
        hash.update(buffer.subarray(0, bytesRead));
      }
    } finally {
      await handle.close();
    }
  }
  return hash.digest('hex').slice(0, 12);
}
