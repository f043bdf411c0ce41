/** Imports an archive of `docker save` or an OCI layout in one pass, and lists its images. */

import { createReadStream, globSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fieldsOf, listOf, type Json } from '../../core/json.ts';
import { importLayer } from './layers.ts';
import { checkLimit } from './limits.ts';
import { digestOf, type Chunks } from './store.ts';
import { decompressed, peek, readTar } from './streams.ts';

/** Durations are in ns. */
export interface ImageConfig {
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly StopSignal?: string;
  readonly Volumes?: Readonly<Record<string, unknown>> | null;
  readonly Healthcheck?: {
    readonly Test?: readonly string[];
    readonly Interval?: number;
    readonly Timeout?: number;
    readonly StartPeriod?: number;
    readonly StartInterval?: number;
    readonly Retries?: number;
  } | null;
}

export interface ImageManifest {
  readonly names: readonly string[];
  /** The digest of its configuration, which covers its layers. */
  readonly digest: string;
  /** Such as `linux/amd64`. */
  readonly platform: string;
  readonly config: ImageConfig;
  readonly layers: readonly string[];
}

export const simulatedPlatform = 'linux/amd64';

const documentBytesMax = 2 ** 22;
const tarBlockBytes = 512;
const nameAnnotation = 'io.containerd.image.name';
const tagAnnotation = 'org.opencontainers.image.ref.name';

const textsOf = (values: Json | undefined): readonly string[] =>
  listOf(values).filter((one) => typeof one === 'string');

function blobOf(descriptor: Json | undefined): string {
  const [digest = ''] = textsOf([fieldsOf(descriptor)['digest'] ?? null]);
  return `blobs/${digest.replace(':', '/')}`;
}

interface Document {
  readonly value: Json;
  readonly digest: string;
}

class MissingDocument extends Error {}
class MissingLayer extends Error {}

/** The manifests may come after the layers, so each file is recognised by its content. */
class Archive {
  readonly #documents = new Map<string, Buffer>();
  readonly #layers = new Set<string>();
  /** Indexes may list a document many times. */
  readonly #parsed = new Map<string, Document>();
  #documentBytes = 0;
  #indexEntries = 0;
  /** Why the first image was skipped. */
  #skipped: Error | undefined;

  async add(path: string, content: Chunks): Promise<void> {
    const { head, chunks } = await peek(await decompressed(content), tarBlockBytes);
    // JSON has no zero bytes, and each header of tar has some.
    if (head.includes(0)) {
      this.#layers.add(await importLayer(chunks));
      return;
    }
    const parts: Buffer[] = [];
    let size = 0;
    for await (const chunk of chunks) if ((size += chunk.length) <= documentBytesMax) parts.push(chunk);
    if (size > documentBytesMax) return;
    this.#documentBytes += size;
    checkLimit('it', this.#documentBytes, 'bytes of manifests and configurations');
    this.#documents.set(posix.normalize(path), Buffer.concat(parts));
  }

  images(): readonly ImageManifest[] {
    if (this.#documents.has('manifest.json')) return this.#savedImages();
    const images = this.#ociImages('index.json', [nameAnnotation, tagAnnotation]);
    if (images.length === 0 && this.#skipped !== undefined) throw this.#skipped;
    return images;
  }

  /** `manifest.json` has only the platform of the machine that saved an image. The others are in `index.json`. */
  #savedImages(): readonly ImageManifest[] {
    const images = this.#entriesOf(this.#read('manifest.json').value).map(({ Config = null, RepoTags }) =>
      this.#image(textsOf([Config]).join(), textsOf(RepoTags)),
    );
    const needsIndex =
      this.#documents.has('index.json') && images.some(({ platform }) => platform !== simulatedPlatform);
    return needsIndex ? [...images, ...this.#ociImages('index.json', [nameAnnotation])] : images;
  }

  #entriesOf(index: Json) {
    this.#indexEntries += listOf(index).length;
    checkLimit('it', this.#indexEntries, 'entries in its indexes');
    return listOf(index).map(fieldsOf);
  }

  #read(path: string): Document {
    const known = this.#parsed.get(path);
    if (known !== undefined) return known;
    const bytes = this.#documents.get(path);
    if (bytes === undefined) throw new MissingDocument(`it lacks ${path}`);
    const digest = digestOf(bytes);
    const expected = /[\da-f]{64}/.exec(path)?.[0] ?? (path.startsWith('blobs/') ? null : digest);
    if (digest !== expected) throw new Error(`${path} does not match its digest`);
    const document = { value: JSON.parse(bytes.toString()) as Json, digest };
    this.#parsed.set(path, document);
    return document;
  }

  /** `nameKeys` are the annotations that name an image. */
  #ociImages(
    path: string,
    nameKeys: readonly string[],
    names: readonly string[] = [],
    depth = 1,
  ): readonly ImageManifest[] {
    const { manifests, config } = fieldsOf(this.#read(path).value);
    if (manifests === undefined) return [this.#image(blobOf(config), names)];
    checkLimit('it', depth, 'levels of nested indexes');
    return this.#entriesOf(manifests).flatMap((descriptor) => {
      const { annotations, platform } = descriptor;
      const { os = 'linux', architecture = 'amd64' } = fieldsOf(platform);
      const isAttestation = architecture === 'unknown';
      if (isAttestation) return [];
      const own = textsOf(nameKeys.map((key) => fieldsOf(annotations)[key] ?? null));
      try {
        return this.#ociImages(blobOf(descriptor), nameKeys, [...names, ...own], depth + 1);
      } catch (thrown) {
        // An index also lists platforms that were not copied, or only in part.
        const isOther = textsOf([os, architecture]).join('/') !== simulatedPlatform;
        const isAbsent = thrown instanceof MissingDocument || (isOther && thrown instanceof MissingLayer);
        if (platform === undefined || !isAbsent) throw thrown;
        this.#skipped ??= thrown;
        return [];
      }
    });
  }

  #image(configPath: string, names: readonly string[]): ImageManifest {
    const { value, digest } = this.#read(configPath);
    const { os = 'linux', architecture = null, config, rootfs } = fieldsOf(value);
    const { diff_ids: digests } = fieldsOf(rootfs);
    checkLimit('an image in it', listOf(digests).length, 'layers');
    const layers = textsOf(digests);
    const missing = layers.find((layer) => !this.#layers.has(layer));
    if (missing !== undefined) throw new MissingLayer(`the layer ${missing} is missing, or does not match its digest`);
    const platform = textsOf([os, architecture]).join('/');
    return { names, digest: `sha256:${digest}`, platform, config: fieldsOf(config), layers };
  }
}

export async function importStream(source: Chunks): Promise<readonly ImageManifest[]> {
  const archive = new Archive();
  await readTar(await decompressed(source), async ({ type, name }, content) => {
    if (type === 'file') await archive.add(name, content);
  });
  return archive.images();
}

const readChunks = (path: string): Chunks => createReadStream(path, { highWaterMark: 2 ** 20 });

/** `path` is an archive, or the folder of an OCI layout. */
export async function importPath(path: string): Promise<readonly ImageManifest[]> {
  if (!statSync(path).isDirectory()) return importStream(readChunks(path));
  const archive = new Archive();
  for (const file of globSync(['index.json', 'blobs/*/*'], { cwd: path }))
    if (statSync(join(path, file)).isFile()) await archive.add(file, readChunks(join(path, file)));
  return archive.images();
}
