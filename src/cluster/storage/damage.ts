/** Chooses files of a node, corrupts them, and describes each change. */

import { mkdir, open, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

import { pickWeighted, random, type Random } from '../../core/random.ts';
import { count, number } from '../../history/format.ts';
import type { FileDamage } from '../faults.ts';
import { withoutNumbers } from '../sites.ts';
import type { DataFile } from './data-file.ts';

export interface FileChange {
  readonly name: string;
  /** A sentence without a subject. */
  readonly text: string;
}

const chunkBytes = 1 << 20;
const blockBytes = 4096;
/** What `sparesTail` spares of a large file. A small one keeps its second half. */
const tailBytes = 4 * blockBytes;
/** Recovery mostly reads only the newest log and snapshot. */
const newestProbability = 0.85;
const snapshotNames = /snap|checkpoint|dump/i;
const zeros = Buffer.alloc(chunkBytes);

/** `copies` returns a folder for the shapes `copy` and `restore`. */
export async function damageFiles(
  files: readonly DataFile[],
  damage: FileDamage,
  copies: () => string,
): Promise<readonly FileChange[]> {
  const prng = random(damage.seed, 'damage');
  const changes: FileChange[] = [];
  for (const file of damage.files === 'any' ? drawFile(files, damage) : prng.shuffle(files)) {
    const { name } = file;
    if (damage.kind === 'copy') {
      await keepCopy(file, join(copies(), name));
      continue;
    }
    const text = damage.kind === 'restore' ? await restore(file, join(copies(), name)) : corrupt(file, damage, prng);
    if (text === null) continue;
    changes.push({ name, text });
    if (damage.files === 'one') break;
  }
  if (damage.kind === 'restore') await rm(copies(), { recursive: true, force: true });
  return changes;
}

/**
 * Draws a kind of file first, so that many segments of a log don't crowd out one small snapshot. Kinds that have changed
 * recently are likelier, since the others are mostly fixed metadata. Empty if no file has data.
 */
function drawFile(files: readonly DataFile[], damage: FileDamage): readonly DataFile[] {
  const { like, seed, prefersSnapshot = false } = damage;
  const prng = random(seed, 'damaged file');
  const isNewest = prng.next() < newestProbability;
  const candidates = files
    .filter(({ name }) => like === undefined || withoutNumbers(name) === withoutNumbers(like))
    .map((file) => ({ file, weight: Math.log2(1 + targetBytes(file, damage)) }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.file.changedMs - a.file.changedMs);
  const snapshots = candidates.filter(({ file }) => snapshotNames.test(basename(file.name)));
  const preferred = prefersSnapshot && snapshots.length > 0 ? snapshots : candidates;
  const share = isNewest ? 0 : prng.next();
  const kinds = [...Map.groupBy(preferred, ({ file }) => withoutNumbers(file.name)).values()];
  const chosen = pickWeighted(
    kinds
      .flatMap((kind) => kind[Math.floor(share * kind.length)] ?? [])
      .map(({ file, weight }, rank) => ({ file, weight: weight / (2 + rank) })),
    prng,
  );
  return chosen === undefined ? [] : [chosen.file];
}

/** The length of the part that the damage may hit. */
function targetBytes(file: DataFile, { kind, sparesTail = false }: FileDamage): number {
  const used = usedBytes(file);
  if (!sparesTail || kind === 'unreadable') return used;
  const bytes = Math.max(used - tailBytes, Math.floor(used / 2));
  return kind === 'zero' ? bytes - (bytes % blockBytes) : bytes;
}

/** The length without the zeros at the end. Servers preallocate their logs, and would ignore damage in that part. */
function usedBytes(file: DataFile): number {
  for (let end = file.bytes; end > 0; end -= chunkBytes) {
    const start = Math.max(0, end - chunkBytes);
    const chunk = file.read(start, end - start);
    if (!chunk.equals(zeros.subarray(0, chunk.length))) return start + chunk.findLastIndex((byte) => byte !== 0) + 1;
  }
  return 0;
}

/** Null if the file holds no data. */
function corrupt(file: DataFile, damage: FileDamage, prng: Random): string | null {
  const { kind, bits } = damage;
  const length = targetBytes(file, damage);
  const drawOffset = (): number => Math.floor(prng.next() * length);
  if (length === 0) return null;
  if (kind === 'zero' || kind === 'unreadable') return corruptBlock(file, kind, drawOffset());
  if (kind === 'delete') {
    file.remove();
    return `deleted ${file.name} (${count(file.bytes, 'byte')})`;
  }
  if (kind === 'truncate') {
    const bytes = drawOffset();
    file.truncate(bytes);
    return `truncated ${file.name} from ${number(file.bytes)} to ${count(bytes, 'byte')}`;
  }
  // A set, since a bit that flips twice is whole again.
  const offsets = new Set(Array.from({ length: Math.max(1, bits) }, drawOffset));
  for (const offset of offsets) file.write(Buffer.of(file.read(offset, 1).readUInt8() ^ (1 << prng.int(8))), offset);
  const where = [...offsets].sort((a, b) => a - b).join(', ');
  return `flipped ${count(offsets.size, 'bit')} of ${file.name} (${offsets.size === 1 ? 'byte' : 'bytes'} ${where})`;
}

function corruptBlock(file: DataFile, kind: 'zero' | 'unreadable', offset: number): string | null {
  const start = offset - (offset % blockBytes);
  const length = Math.min(blockBytes, file.bytes - start);
  const where = `(bytes ${start} to ${start + length - 1})`;
  if (kind === 'zero') {
    file.write(zeros.subarray(0, length), start);
    return `zeroed a block of ${file.name} ${where}`;
  }
  if (file.makeUnreadable === undefined) return null;
  file.makeUnreadable(start);
  return `made a block of ${file.name} unreadable ${where}`;
}

function* chunksOf(file: DataFile): Iterable<Buffer> {
  for (let at = 0; at < file.bytes; at += chunkBytes) yield file.read(at, chunkBytes);
}

async function keepCopy(file: DataFile, copy: string): Promise<void> {
  await mkdir(dirname(copy), { recursive: true });
  await writeFile(copy, chunksOf(file));
}

/** Null if there is no copy of the file, or the file is still the same. */
async function restore(file: DataFile, copy: string): Promise<string | null> {
  const old = await open(copy).catch(() => null);
  if (old === null) return null;
  let bytes = 0;
  let differs = false;
  for await (const chunk of old.createReadStream({ highWaterMark: chunkBytes }) as AsyncIterable<Buffer>) {
    if (!chunk.equals(file.read(bytes, chunk.length))) {
      differs = true;
      file.write(chunk, bytes);
    }
    bytes += chunk.length;
  }
  if (!differs && bytes === file.bytes) return null;
  file.truncate(bytes);
  return `restored an old copy of ${file.name} (${count(bytes, 'byte')} in place of ${number(file.bytes)})`;
}
