/**
 * The page cache of a simulated disk: when changes become durable, and which of the others survive a power cut.
 * `disk.ts` describes the model.
 */

import type { Unsynced } from '../../../cluster/faults.ts';
import type { OsOptions } from '../../engine/knobs.ts';
import { pageBytes, revert, withRoom } from './contents.ts';
import type { Entry, File } from './entries.ts';
import { neededBy, undo, type NameChange, type Transaction } from './journal.ts';

/** The random choices of one power cut. */
export interface PowerCut {
  /** In [0, 1): the share of the journal that has reached the disk. */
  readonly share: number;
  /** Whether parts of unsynced data have reached the disk. */
  readonly isTorn: boolean;
  /** Draws its next random number, in [0, 1). */
  readonly draw: () => number;
  /** Observes each file that it tears. */
  readonly onTear?: OnTear | undefined;
}

export interface Tear {
  /** The bytes that the file had on the disk. */
  readonly syncedSize: number;
  /** The offsets of its unsynced pages, in the order of their first writes. */
  readonly written: readonly number[];
  /** Those that have reached the disk. */
  readonly kept: readonly number[];
}
export type OnTear = (file: File, tear: Tear) => void;

export interface Durability {
  /** Writes back what has been unsynced for too long. Called before the content of a file changes. */
  writeBack(): void;
  /** Records the directory changes of one system call. */
  named(changes: readonly NameChange[]): void;
  written(file: File, from: number, to: number): void;
  /** The file had `before` bytes. */
  resized(file: File, before: number): void;
  /** False where a sync has nothing to write. `isDataOnly`: it is `fdatasync`. */
  needsSync(entry: Entry, isDataOnly: boolean): boolean;
  /** `doneUs`: when a sync that blocks its process returns; null for one that is complete. */
  sync(entry: Entry, isDataOnly: boolean, doneUs: number | null): void;
  syncFailed(file: File): void;
  syncAll(): void;
  /** Called when the processes are killed, maybe during a blocking sync. */
  interrupt(): void;
  /** Completes all blocking syncs. */
  settle(): void;
  unsynced(): Unsynced;
  losePower(cut: PowerCut): void;
}

/** The defaults of Linux: `dirty_expire_centisecs` and `dirty_writeback_centisecs`. */
const [expiresUs, writeBackEveryUs] = [30_000_000, 5_000_000];

interface Dirty {
  readonly pages: Set<number>;
  readonly sinceUs: number;
  bytes: number;
  /** The ordinal of the last change. */
  ordinal: number;
}

/** The pages of a file that are being written to the disk, by offset. */
interface Flush {
  readonly file: File;
  readonly size: number;
  readonly bytes: number;
  readonly pages: ReadonlyMap<number, Buffer>;
}

interface Sync {
  readonly ordinal: number;
  readonly atUs: number;
  readonly doneUs: number;
  readonly entry: Entry;
  readonly isDataOnly: boolean;
  readonly flush: Flush | null;
}

function flushOf(file: File, { pages, bytes }: Dirty): Flush {
  const { data, size } = file;
  const offsets = Array.from(pages, (page) => page * pageBytes).filter((at) => at < size);
  const copyAt = (at: number): Buffer => Buffer.from(data.subarray(at, Math.min(size, at + pageBytes)));
  return { file, size, bytes, pages: new Map(offsets.map((at) => [at, copyAt(at)])) };
}

function store({ file, size, pages }: Flush): void {
  if (size > file.durable.length) file.durable = withRoom(file.durable, size, file.durableSize);
  else if (size > file.durableSize) file.durable.fill(0, file.durableSize, size);
  for (const [at, page] of pages) if (at < size) page.copy(file.durable, at, 0, Math.min(page.length, size - at));
  file.durableSize = size;
}

/** What reaches the disk of an interrupted flush: any of the overwritten pages, and a prefix of the appended bytes. */
function torn(flush: Flush, draw: PowerCut['draw']): Flush {
  const { durableSize } = flush.file;
  // One in five is complete.
  const share = draw() * 1.25;
  if (share >= 1) return flush;
  const size = durableSize + Math.floor(share * (flush.size - durableSize));
  const isAppended = (at: number): boolean => size > durableSize && at + pageBytes > durableSize;
  return { ...flush, size, pages: new Map([...flush.pages].filter(([at]) => isAppended(at) || draw() < 0.5)) };
}

/**
 * JavaScript can't be suspended in a blocking sync. The process finishes its turn instead, and its machine holds back
 * all output until the syncs would have returned. Such syncs therefore take effect only at that time, and an earlier
 * power cut undoes what the turn did after the sync in progress.
 */
export class PageCache implements Durability {
  readonly #nowUs: () => number;
  readonly #scope: OsOptions['syncScope'];
  readonly #dirty = new Map<File, Dirty>();
  /** Files with pages that count as clean, though their sync has failed. */
  readonly #failed = new Set<File>();
  #journal: Transaction[] = [];
  #blocking: Sync[] = [];
  #killedUs = Infinity;
  #ordinal = 0;
  #wroteBackUs = 0;

  /** `nowUs` is true time. */
  constructor(nowUs: () => number, scope: OsOptions['syncScope']) {
    [this.#nowUs, this.#scope] = [nowUs, scope];
  }

  named(names: readonly NameChange[]): void {
    this.#journal.push({ ordinal: this.#ordinal++, atUs: this.#nowUs(), names });
  }
  written(file: File, from: number, to: number): void {
    const dirty = this.#dirty.get(file) ?? { pages: new Set<number>(), sinceUs: this.#nowUs(), bytes: 0, ordinal: 0 };
    this.#dirty.set(file, dirty);
    for (let page = Math.floor(from / pageBytes); page * pageBytes < to; page++) dirty.pages.add(page);
    dirty.bytes = Math.min(dirty.bytes + to - from, file.size, dirty.pages.size * pageBytes);
    dirty.ordinal = this.#ordinal++;
  }
  resized(file: File, before: number): void {
    const { size } = file;
    // No page of a preallocated file is dirty: `store` fills it with zeros.
    if (size > before) {
      this.written(file, 0, 0);
      return;
    }
    this.#journal.push({ ordinal: this.#ordinal++, atUs: this.#nowUs(), names: [], truncation: { file, size } });
    if (this.#dirty.has(file)) this.written(file, 0, 0);
  }

  /** Which of these transactions a sync commits. On ext4 that is all of them, except for `fdatasync` of unchanged metadata. */
  #committedBy(entry: Entry, isDataOnly: boolean, journal: readonly Transaction[]): ReadonlySet<Transaction> {
    if (this.#scope === 'journal' && !isDataOnly) return new Set(journal);
    const needed = neededBy(entry, journal);
    return this.#scope === 'journal' && needed.size > 0 ? new Set(journal) : needed;
  }
  needsSync(entry: Entry, isDataOnly: boolean): boolean {
    if (entry.kind === 'file' && this.#dirty.has(entry)) return true;
    const lastFullSync = this.#scope === 'journal' ? this.#blocking.findLast((sync) => !sync.isDataOnly) : undefined;
    const journal = this.#journal.filter(({ ordinal }) => ordinal > (lastFullSync?.ordinal ?? -1));
    return this.#committedBy(entry, isDataOnly, journal).size > 0;
  }
  sync(entry: Entry, isDataOnly: boolean, doneUs: number | null): void {
    this.#blocking.push(this.#begin(entry, isDataOnly, doneUs ?? 0));
    if (doneUs === null) this.settle();
  }
  #begin(entry: Entry, isDataOnly: boolean, doneUs: number): Sync {
    const dirty = entry.kind === 'file' ? this.#dirty.get(entry) : undefined;
    const flush = entry.kind === 'file' && dirty !== undefined ? flushOf(entry, dirty) : null;
    if (flush !== null) this.#dirty.delete(flush.file);
    return { ordinal: this.#ordinal++, atUs: this.#nowUs(), doneUs, entry, isDataOnly, flush };
  }
  #complete({ ordinal, entry, isDataOnly, flush }: Sync): void {
    const earlier = this.#journal.filter((transaction) => transaction.ordinal < ordinal);
    const grows = flush !== null && flush.size > flush.file.durableSize;
    this.#commit(this.#committedBy(entry, isDataOnly && !grows, earlier));
    if (flush !== null) store(flush);
  }
  #commit(transactions: ReadonlySet<Transaction>): void {
    if (transactions.size === 0) return;
    for (const { truncation } of transactions)
      if (truncation !== undefined)
        truncation.file.durableSize = Math.min(truncation.file.durableSize, truncation.size);
    this.#journal = this.#journal.filter((transaction) => !transactions.has(transaction));
  }
  syncFailed(file: File): void {
    if (this.#dirty.delete(file)) this.#failed.add(file);
  }
  syncAll(): void {
    this.#storeUntil(Infinity);
  }
  writeBack(): void {
    const lastUs = this.#nowUs() - (this.#nowUs() % writeBackEveryUs);
    if (lastUs === this.#wroteBackUs) return;
    // It would complete a sync that a power cut may still interrupt.
    if ((this.#blocking[0]?.atUs ?? -Infinity) > lastUs - expiresUs) return;
    this.#wroteBackUs = lastUs;
    this.#storeUntil(lastUs - expiresUs);
  }
  /** Makes durable everything that has been dirty since `untilUs` or earlier. */
  #storeUntil(untilUs: number): void {
    this.settle();
    this.#commit(new Set(this.#journal.filter(({ atUs }) => atUs <= untilUs)));
    for (const [file, { sinceUs }] of this.#dirty) if (sinceUs <= untilUs) this.#complete(this.#begin(file, true, 0));
  }
  interrupt(): void {
    this.#killedUs = Math.min(this.#killedUs, this.#nowUs());
  }
  settle(): void {
    this.#killedUs = Infinity;
    if (this.#blocking.length > 0) for (const sync of this.#blocking.splice(0)) this.#complete(sync);
  }

  /** Completes the syncs that had returned before the kill, and returns the one that was in progress. */
  #inProgress(): Sync | undefined {
    const hasReturned = ({ doneUs }: Sync): boolean => doneUs <= this.#killedUs;
    while (this.#blocking[0] !== undefined && hasReturned(this.#blocking[0]))
      this.#complete(this.#blocking.shift() as Sync);
    return this.#blocking[0];
  }
  unsynced(): Unsynced {
    this.writeBack();
    const pending = this.#blocking.filter(({ doneUs }) => doneUs > this.#killedUs);
    const data = [...this.#dirty.values(), ...pending.flatMap(({ flush }) => flush ?? [])];
    const names = this.#journal.filter((transaction) => transaction.names.length > 0).length;
    return { bytes: data.reduce((sum, { bytes }) => sum + bytes, 0), names };
  }
  losePower({ share, isTorn, draw, onTear }: PowerCut): void {
    this.writeBack();
    const interrupted = this.#inProgress();
    const happened = ({ ordinal }: { readonly ordinal: number }): boolean =>
      ordinal < (interrupted?.ordinal ?? Infinity);
    const journal = this.#journal.filter(happened);
    const kept = Math.floor(share * (journal.length + 1));
    const changed = new Set([
      ...[...this.#dirty.keys(), ...this.#failed],
      ...this.#journal.flatMap(({ truncation }) => truncation?.file ?? []),
      ...this.#blocking.flatMap(({ flush }) => flush?.file ?? []),
    ]);
    this.#commit(new Set(journal.slice(0, kept)));
    undo(this.#journal.flatMap(({ names }) => names));
    if (isTorn) {
      // Data that follows a lost truncation lies in blocks that the file does not have.
      const untruncated = new Set(journal.slice(kept).map(({ truncation }) => truncation?.file));
      const flushes = [...this.#dirty].flatMap(([file, dirty]) => (happened(dirty) ? flushOf(file, dirty) : []));
      if (interrupted?.flush) flushes.push(interrupted.flush);
      for (const flush of flushes.filter(({ file }) => !untruncated.has(file))) {
        const part = torn(flush, draw);
        onTear?.(part.file, {
          syncedSize: part.file.durableSize,
          written: [...flush.pages.keys()],
          kept: [...part.pages.keys()],
        });
        store(part);
      }
    }
    for (const file of changed) revert(file);
    [this.#journal, this.#blocking, this.#killedUs] = [[], [], Infinity];
    this.#dirty.clear();
    this.#failed.clear();
  }
}
