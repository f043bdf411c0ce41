/**
 * Records where the files of a run or campaign have known secrets, so that a later command can mask them without the
 * definition or the environment. The record has no value, and nothing about a secret that those files don't have.
 */

import { createReadStream } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { crc32 } from 'node:zlib';
import { decompressed } from '../../cluster/images/streams.ts';
import { attempt, RunError } from '../../core/errors.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import { replaceFile } from '../../core/replace-file.ts';
import { cannot, hasPlainFile, readIfThere, runFile } from '../../store/layout.ts';
import type { SecretMasker } from './secret-masker.ts';
import { windowsOf, windowStep } from './secrets.ts';
import { unknownVersion } from '../../store/migrations/version.ts';

/** One form of a secret, such as its Base64. */
interface PlacedSecret {
  readonly length: number;
  /** Shows whether a file was rewritten since, as by `recheck`. */
  readonly crc32: number;
  /** By a file's relative path, the first offset in its decompressed content. */
  readonly offsets: Record<string, number>;
}

/** More than one, since the user may delete a large file. */
const filesMax = 8;
/** Only small files are rewritten, and a search by checksum is slow. */
const searchedBytesMax = 2 ** 22;

async function* windowsAt(path: string): AsyncIterable<readonly [offset: number, bytes: Buffer]> {
  const file = createReadStream(path, { highWaterMark: windowStep });
  let offset = -windowStep;
  try {
    for await (const bytes of windowsOf(await decompressed(file))) yield [(offset += windowStep), bytes];
  } catch {
    // A node's file may be damaged, or belong to another user. `archive` leaves such a file out.
  } finally {
    file.destroy();
  }
}

/** Searches `paths`, which lie below `directory`. Writes no record if they have no secret. */
export async function writeSecretPlaces(directory: string, paths: readonly string[], masker: SecretMasker) {
  const found = new Map<string, PlacedSecret>();
  for (const path of paths) {
    const name = relative(directory, path).replaceAll(sep, '/');
    for await (const [offset, bytes] of windowsAt(path)) {
      // Servers preallocate large files.
      if (bytes[0] === 0 && bytes.subarray(1).equals(bytes.subarray(0, -1))) continue;
      for (const { start, end } of masker.spansIn(bytes.toString('latin1'))) {
        const secret = bytes.subarray(start, end);
        const { offsets } = found.getOrInsertComputed(secret.toString('latin1'), () => ({
          length: secret.length,
          crc32: crc32(secret),
          offsets: {},
        }));
        if (Object.keys(offsets).length < filesMax) offsets[name] ??= offset + start;
      }
    }
  }
  if (found.size === 0) return;
  const path = runFile(directory, 'secretPlaces');
  const text = `${JSON.stringify({ version: 1, secrets: [...found.values()] })}\n`;
  // A checksum confirms a guess, and the secret may be in a file that only its owner can read.
  await replaceFile(path, text, 0o600).catch(cannot('write', path));
}

/** The secrets that the record in `directory` points to. Throws a RunError if that record can't be read. */
export async function readPlacedSecrets(directory: string): Promise<readonly string[]> {
  const path = runFile(directory, 'secretPlaces');
  const text = await readIfThere(directory, path);
  if (text === null) return [];
  const { version, secrets } = fieldsOf(attempt(() => JSON.parse(text) as Json, null));
  if (unknownVersion({ version }) !== null || !Array.isArray(secrets) || !secrets.every(isPlacedSecret))
    throw new RunError(`cannot mask the secrets of ${directory}: ${path} is damaged, or has an unknown version`);
  const values: string[] = [];
  for (const secret of secrets as readonly PlacedSecret[]) {
    const value = (await find(directory, secret, atOffset)) ?? (await find(directory, secret, anywhere));
    if (value !== null) values.push(value);
  }
  return values;
}

function isPlacedSecret(value: Json): boolean {
  const { length, crc32: sum, offsets } = fieldsOf(value);
  const isMap = typeof offsets === 'object' && offsets !== null;
  return isMap && [length, sum, ...Object.values(offsets)].every((one) => Number.isSafeInteger(one));
}

/** The first and the last offset at which to look for a secret that was recorded at `offset`. */
type Range = (offset: number) => readonly [number, number];
const atOffset: Range = (offset) => [offset, offset];
const anywhere: Range = () => [0, searchedBytesMax];

async function find(directory: string, { length, crc32: sum, offsets }: PlacedSecret, range: Range) {
  for (const [name, recorded] of Object.entries(offsets)) {
    const path = join(directory, name);
    if (!(await hasPlainFile(directory, path))) continue;
    const [first, last] = range(recorded);
    for await (const [offset, bytes] of windowsAt(path)) {
      if (offset > last) break;
      for (let at = Math.max(0, first - offset); at <= Math.min(last - offset, bytes.length - length); at++)
        if (crc32(bytes.subarray(at, at + length)) === sum) return bytes.toString('utf8', at, at + length);
    }
  }
  return null;
}
