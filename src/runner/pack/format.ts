/**
 * The file of a pack: a tar archive, compressed with zstd. Its first member is the index, `pack.json`. Then come the files
 * of the run below `run/`, and the contents that it read below `files/`, with their original paths. A pack is untrusted, so
 * the reader takes only what the index lists, with the listed sizes and digests.
 */

import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, posix, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createZstdCompress } from 'node:zlib';
import { pack } from 'tar-stream';
import type { Chunks } from '../../cluster/images/store.ts';
import { decompressed, readTar } from '../../cluster/images/streams.ts';
import type { PackedFiles } from '../../cluster/real-files/packed.ts';
import * as checks from '../../core/checks.ts';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { isDeeperThan } from '../../core/json.ts';
import type { OutputKind } from '../../core/output-file.ts';
import { storeError } from '../../store/layout.ts';
import { runFiles } from '../../store/run.ts';

export interface Content {
  readonly size: number;
  readonly sha256: string;
}

export interface PackIndex {
  readonly format: 'clew-pack';
  readonly version: 1;
  /** The version of Clew that wrote it. */
  readonly clew: string;
  /** By the name of each file of the run. */
  readonly run: Readonly<Record<string, Content>>;
  /** The original path of each module that the schedule names. */
  readonly modules: Readonly<Record<string, string>>;
  /** The original path of the program that the setting `bin` of a Maelstrom run names. */
  readonly program?: string;
  readonly files: PackedFiles;
}

/** What a replay needs to repeat a run, and to compare it. */
export const packedRunFiles: readonly string[] = [runFiles.schedule, runFiles.test, runFiles.results, runFiles.history];

const indexName = 'pack.json';
/** Far more than an index has, and few enough to show a wrong value. */
const indexDepthMax = 100;
export const packLimits = { indexBytes: 100e6, fileBytes: 2 ** 31 - 1, totalBytes: 8 * 2 ** 30 } as const;

/** Gives the chunks to `visit`, which may stop early, and reads the rest itself. */
export async function contentOf(chunks: Chunks, visit: (chunks: Chunks) => Promise<void>): Promise<Content> {
  const digest = createHash('sha256');
  const iterator = chunks[Symbol.asyncIterator]();
  let size = 0;
  const next = async (): Promise<IteratorResult<Buffer>> => {
    const result = await iterator.next();
    if (result.done === true) return result;
    digest.update(result.value);
    size += result.value.length;
    return result;
  };
  await visit({ [Symbol.asyncIterator]: () => ({ next }) });
  while ((await next()).done !== true);
  return { size, sha256: digest.digest('hex') };
}

/** By their names in the archive. */
export function membersOf({ run, files }: PackIndex): ReadonlyMap<string, Content> {
  return new Map([
    ...Object.entries(run).map(([name, content]) => [`run/${name}`, content] as const),
    ...Object.entries(files.entries).flatMap(([path, { size, sha256 }]) =>
      sha256 === undefined ? [] : [[`files${path}`, { size, sha256 }] as const],
    ),
  ]);
}

/** A damaged pack may be replaced too, so only its beginning counts. */
export const packFile: OutputKind = {
  name: 'a pack',
  async isOwn(path) {
    for await (const chunk of await decompressed(createReadStream(path)))
      return chunk.toString('latin1', 0, indexName.length + 1) === `${indexName}\0`;
    return false;
  },
};

/** `read` gives the bytes of a member. `path` must not exist, and may be incomplete after an error. */
export async function writePack(
  path: string,
  index: PackIndex,
  read: (member: string) => Chunks,
  signal: AbortSignal,
): Promise<void> {
  const archive = pack();
  const mtime = new Date(0);
  const fill = async (): Promise<void> => {
    archive.entry({ name: indexName, mtime }, JSON.stringify(index));
    for (const [name, { size, sha256 }] of membersOf(index)) {
      const written = await contentOf(read(name), (chunks) => pipeline(chunks, archive.entry({ name, mtime, size })));
      if (written.sha256 !== sha256) throw new Error(`${name} has changed meanwhile`);
    }
    archive.finalize();
  };
  // It may hold secrets, so only its owner can read it.
  const written = pipeline(archive, createZstdCompress(), createWriteStream(path, { flags: 'wx', mode: 0o600 }), {
    signal,
  });
  fill().catch((thrown: unknown) => archive.destroy(thrown as Error));
  try {
    await written;
  } catch (thrown) {
    signal.throwIfAborted();
    throw storeError('write', path, thrown);
  }
}

const { object, list, oneOf, optional, text, whole, number } = checks;

/** Absolute and normal, so that it stays below the folder into which it is unpacked. On Windows, a backslash could lead out. */
const isPath = (path: unknown): path is string =>
  typeof path === 'string' &&
  path === posix.resolve('/', path) &&
  !path.includes('\0') &&
  (sep === '/' || !path.includes(sep));
const path: checks.Check = (found) => isPath(found) || 'an absolute path without "." and ".."';
const isName = (name: unknown): boolean => typeof name === 'string' && /^(?!\.\.?$)[^/\0]+$/.test(name);
const sha256: checks.Check = (found) => (checks.isText(found) && /^[0-9a-f]{64}$/.test(found)) || 'a SHA-256 hash';

const table = (key: checks.Check, value: checks.Check): checks.Check =>
  object({}, (found, place) => {
    for (const [name, one] of Object.entries(found as checks.Fields)) {
      checks.enforce(key, name, { ...place, name: `a key of ${place.name}` });
      checks.enforce(value, one, checks.fieldOf(place, name));
    }
    return true;
  });

const entry = object({
  kind: oneOf(['file', 'directory', 'link']),
  mode: whole(0, 0o7777),
  uid: whole(0),
  gid: whole(0),
  size: whole(0),
  mtimeMs: number(Infinity, -Infinity),
  target: optional(text),
  sha256: optional(sha256),
});

const indexCheck = object({
  format: oneOf(['clew-pack']),
  version: (found) => found === 1 || '1, which is what this version of Clew reads',
  clew: text,
  run: table(oneOf(packedRunFiles), object({ size: whole(0), sha256 })),
  modules: table(text, path),
  program: optional(path),
  files: object({
    project: path,
    isMoved: oneOf([true, false]),
    entries: table(path, entry),
    listings: table(path, list('a list of file names', isName)),
    found: table(text, checks.texts),
  }),
});

/** Throws a UsageError, or an Error that says what is wrong. */
function indexFrom(bytes: Buffer, file: string): PackIndex {
  const value: unknown = JSON.parse(bytes.toString());
  if (isDeeperThan(value, indexDepthMax)) throw new Error(`its ${indexName} has more than ${indexDepthMax} levels`);
  checks.enforce(indexCheck, value, { path: file, name: 'its index', before: '', what: 'pack' });
  const index = value as PackIndex;
  const { entries } = index.files;
  for (const [name, { kind, target, sha256: digest }] of Object.entries(entries)) {
    if ((kind === 'link') !== (target !== undefined) || (kind !== 'file' && digest !== undefined) || name === '/')
      throw new Error(`${name} has the wrong fields for a ${kind}`);
    // Nothing is unpacked through a link.
    for (let above = dirname(name); above !== '/'; above = dirname(above))
      if ((entries[above]?.kind ?? 'directory') !== 'directory') throw new Error(`${name} is not in a folder`);
  }
  const lacking = [
    ...[runFiles.schedule, runFiles.test].filter((name) => index.run[name] === undefined),
    ...Object.values(index.modules).filter((module) => entries[module]?.sha256 === undefined),
  ];
  if (lacking.length > 0) throw new Error(`it lacks ${lacking.join(', ')}`);
  const sizes = Array.from(membersOf(index).values(), ({ size }) => size);
  if (sizes.some((size) => size > packLimits.fileBytes) || sizes.reduce((a, b) => a + b, 0) > packLimits.totalBytes)
    throw new Error('it has a file of 2 GiB or more, or more than 8 GiB in all');
  return index;
}

export interface PackVisitor {
  /** Called first. It may throw a UsageError, to read no further. */
  onIndex?(index: PackIndex): void;
  /** The content is not yet checked against its digest. */
  onMember(name: string, content: Chunks): Promise<void>;
}

/** Reads and validates the whole pack. Throws a UsageError that says what is wrong with it. */
export async function readPack(file: string, visitor: PackVisitor, signal?: AbortSignal): Promise<PackIndex> {
  const stats = await stat(file).catch((thrown: unknown) => {
    throw new UsageError(`cannot read ${file}: ${messageOf(thrown)}`);
  });
  if (!stats.isFile()) throw new UsageError(`cannot read ${file}: expected a plain file`);
  const state = { index: null as PackIndex | null, missing: new Map<string, Content>() };
  try {
    await readTar(await decompressed(createReadStream(file, { signal })), async ({ name, type, size }, chunks) => {
      signal?.throwIfAborted();
      if (type !== 'file') throw new Error(`${name} is not a regular file`);
      if (state.index === null) {
        if (name !== indexName) throw new Error(`it does not begin with ${indexName}`);
        if (size > packLimits.indexBytes)
          throw new Error(`its ${name} has more than ${packLimits.indexBytes / 1e6} MB`);
        state.index = indexFrom(await buffer(chunks), file);
        state.missing = new Map(membersOf(state.index));
        return visitor.onIndex?.(state.index);
      }
      const listed = state.missing.get(name);
      if (listed?.size !== size) throw new Error(`its index does not list ${name} with ${size} bytes`);
      const found = await contentOf(chunks, (content) => visitor.onMember(name, content));
      if (found.sha256 !== listed.sha256) throw new Error(`${name} is damaged`);
      state.missing.delete(name);
    });
    if (state.index === null) throw new Error('it is empty');
    if (state.missing.size > 0) throw new Error(`it ends before ${[...state.missing.keys()][0]}`);
    return state.index;
  } catch (cause) {
    signal?.throwIfAborted();
    if (cause instanceof UsageError || cause instanceof RunError) throw cause;
    throw new UsageError(`${file} is not a pack: ${messageOf(cause)}`, { cause });
  }
}
