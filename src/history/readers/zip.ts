/** Streams the history out of a zipped run, as Jepsen's reports attach them. Nothing is written to disk. */

import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { crc32 } from 'node:zlib';
import type * as yauzl from 'yauzl';
import { messageOf, UsageError } from '../../core/errors.ts';
import { number } from '../format.ts';
import { historyLimits } from '../limits.ts';

/** A run has the same history in several files. `history.txt` lacks its times and further fields, so it comes last. */
const historyNames = ['history.jsonl', 'history.edn', 'history.txt'].flatMap((name) => [
  name,
  `${name}.gz`,
  `${name}.zst`,
]);
const namedMax = 3;

const rankOf = ({ fileName }: yauzl.Entry): number => historyNames.indexOf(posix.basename(fileName));

/** One file for each run in the archive. An archive of a single file has that as its history, whatever its name. */
async function historiesIn(zip: yauzl.ZipFile): Promise<readonly yauzl.Entry[]> {
  const byFolder = new Map<string, yauzl.Entry>();
  const firstFiles: yauzl.Entry[] = [];
  for await (const entry of zip.eachEntry()) {
    if (/\/$|^__MACOSX\//.test(entry.fileName)) continue;
    if (firstFiles.length < 2) firstFiles.push(entry);
    const folder = posix.dirname(entry.fileName);
    const known = byFolder.get(folder);
    if (rankOf(entry) >= 0 && (known === undefined || rankOf(entry) < rankOf(known))) byFolder.set(folder, entry);
  }
  if (firstFiles.length === 1) return firstFiles;
  // `jepsen.independent` stores a part of the run's history for each key.
  const isOfOneKey = (folder: string): boolean =>
    posix.basename(posix.dirname(folder)) === 'independent' && byFolder.has(posix.join(folder, '../..'));
  const whole = [...byFolder].flatMap(([folder, entry]) => (isOfOneKey(folder) ? [] : [entry]));
  // `zip` follows the links `latest` and `current`, and so stores their run again.
  return [...new Map(whole.map((entry) => [`${entry.crc32} ${entry.uncompressedSize}`, entry])).values()];
}

async function onlyHistory(zip: yauzl.ZipFile, path: string): Promise<yauzl.Entry> {
  const refusal = (expected: string, found: string): UsageError =>
    new UsageError(`${path}: expected ${expected}, found ${found}; unpack the archive, and name the history`);
  const { zipEntries, zippedBytes } = historyLimits;
  if (zip.entryCount > zipEntries) throw refusal(`at most ${number(zipEntries)} files`, number(zip.entryCount));
  const histories = await historiesIn(zip);
  const [entry] = histories;
  if (entry === undefined) throw refusal('a history.edn, history.jsonl or history.txt', 'none');
  if (histories.length > 1) {
    const names = histories.slice(0, namedMax).map(({ fileName }) => JSON.stringify(fileName));
    throw refusal('one run', `${number(histories.length)}, such as ${names.join(', ')}`);
  }
  if (entry.isEncrypted()) throw refusal('a history without a password', 'an encrypted one');
  // yauzl fails an entry that has more bytes than it states.
  if (entry.uncompressedSize > zippedBytes)
    throw refusal(`a history of at most ${zippedBytes / 2 ** 30} GiB`, 'a larger one');
  return entry;
}

/** `name` is the history's path in the archive. This function and the chunks throw a UsageError. */
export async function zippedHistory(
  path: string,
): Promise<{ readonly name: string; readonly chunks: AsyncIterable<Uint8Array> }> {
  const fail = (thrown: unknown): never => {
    if (thrown instanceof UsageError) throw thrown;
    throw new UsageError(`cannot read the zip archive ${path}: ${messageOf(thrown)}`, { cause: thrown });
  };
  // An import would put the library into the bundle that every `clew check` loads.
  const { openPromise } = createRequire(import.meta.url)('yauzl') as typeof yauzl;
  const zip = await openPromise(path, { autoClose: false }).catch(fail);
  const entry = await onlyHistory(zip, path).catch((thrown: unknown) => {
    zip.close();
    return fail(thrown);
  });
  async function* chunks(): AsyncGenerator<Uint8Array> {
    try {
      let checksum = 0;
      for await (const chunk of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Uint8Array>) {
        checksum = crc32(chunk, checksum);
        yield chunk;
      }
      if (checksum !== entry.crc32) throw new Error('the history is damaged: its checksum is wrong');
    } catch (thrown) {
      fail(thrown);
    } finally {
      zip.close();
    }
  }
  return { name: entry.fileName.replaceAll(/\p{Cc}/gu, '?'), chunks: chunks() };
}
