/** Tracks the copies of some values in the files of one disk. It looks up no name, since a lookup may change the run. */

import type { ObservedAction } from '../../../core/value-observation.ts';
import {
  firstOfEachValue,
  quoteMatch,
  type Match,
  type RawObservation,
  type SearchedValue,
  type ValueSearch,
} from '../../../core/value-search.ts';
import { withoutLastZeros } from '../fs/contents.ts';
import { filesIn } from '../fs/data-files.ts';
import { fileName } from '../fs/describe.ts';
import type { Disk, DiskObserver } from '../fs/disk.ts';
import { isInMemory, isShared, type File } from '../fs/entries.ts';
import type { NameChange } from '../fs/journal.ts';

interface Copy extends Match {
  readonly bytes: Buffer;
  /** While a reported write is not durable: the file's name at that time. A blocking sync is reported after a later rename. */
  unsyncedIn: string | undefined;
  /** It is older than the machine's programs, and they have not read it. */
  awaitsRead: boolean;
}

interface TrackedFile {
  readonly name: string;
  readonly copies: readonly Copy[];
}

/** `doneUs` is the end of a blocking sync. */
export type OnObservation = (observation: Omit<RawObservation, 'node' | 'ns'>, doneUs?: number) => void;

const contentOf = ({ data, size }: File): Buffer => data.subarray(0, size);
const isIn = (content: Buffer, { bytes, start, end }: Copy): boolean => bytes.equals(content.subarray(start, end));
const has = (copies: readonly Copy[], value: SearchedValue): boolean => copies.some((copy) => copy.value === value);

/** A copy of each value that `others` lack. */
const missing = (copies: readonly Copy[], others: readonly Copy[]): readonly Copy[] =>
  firstOfEachValue(copies).filter(({ value }) => !has(others, value));

const copiesAt = (files: ReadonlyMap<File, TrackedFile>, name: string): readonly Copy[] =>
  [...files.values()].find((one) => one.name === name)?.copies ?? [];

export class FileCopies implements DiskObserver {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #search: ValueSearch;
  readonly #report: OnObservation;
  /** The files that have a name and a copy. */
  #files = new Map<File, TrackedFile>();

  /** Names are relative to `directory`. */
  constructor(disk: Disk, directory: string, search: ValueSearch, report: OnObservation) {
    this.#disk = disk;
    this.#directory = directory;
    this.#search = search;
    this.#report = report;
  }

  written(file: File, from: number, to: number): void {
    if (isInMemory(file) || file.links === 0) return;
    const tracked = this.#files.get(file);
    const content = contentOf(file);
    const { kept = [], gone = [] } = Object.groupBy(tracked?.copies ?? [], (copy) =>
      copy.end <= from || copy.start >= to || isIn(content, copy) ? 'kept' : 'gone',
    );
    const added = this.#newCopies(content, kept, from, to);
    if (added.length + gone.length === 0) return;
    const name = tracked?.name ?? this.#names().get(file);
    if (name === undefined) return;
    const copies = [...kept, ...added];
    this.#track(file, { name, copies });
    for (const copy of firstOfEachValue(added)) {
      // A copy that has only moved within a rewritten page is no news.
      const moved = gone.filter(({ value }) => value === copy.value);
      const isNew = added.filter(({ value }) => value === copy.value).length > moved.length;
      if (isNew || moved.some(({ unsyncedIn }) => unsyncedIn !== undefined)) copy.unsyncedIn = name;
      if (isNew) this.#report({ action: 'write', file: name, ...quoteMatch(content, copy) });
    }
    this.#reportLoss('overwrite', name, missing(gone, copies));
  }
  truncated(file: File): void {
    const tracked = this.#files.get(file);
    if (tracked === undefined) return;
    const copies = tracked.copies.filter(({ end }) => end <= file.size);
    this.#track(file, { ...tracked, copies });
    this.#reportLoss('truncate', tracked.name, missing(tracked.copies, copies));
  }
  stored(file: File, doneUs: number | undefined): void {
    const tracked = this.#files.get(file);
    if (tracked === undefined) return;
    const durable = file.durable.subarray(0, file.durableSize);
    const synced = tracked.copies.filter((copy) => copy.unsyncedIn !== undefined && isIn(durable, copy));
    for (const { value, unsyncedIn = '' } of firstOfEachValue(synced))
      this.#report({ action: 'sync', file: doneUs === undefined ? tracked.name : unsyncedIn, value }, doneUs);
    for (const copy of synced) copy.unsyncedIn = undefined;
  }
  named(changes: readonly NameChange[], renamedFrom?: string): void {
    const before = this.#files;
    const matters = ({ before: entry }: NameChange): boolean =>
      entry?.kind === 'file' ? before.has(entry) : entry?.kind === 'directory';
    if (before.size === 0 || !changes.some(matters)) return;
    const names = this.#names();
    this.#files = new Map();
    for (const [file, { name: from, copies }] of before) {
      const name = names.get(file);
      if (name === undefined) continue;
      this.#track(file, { name, copies });
      if (name !== from && renamedFrom !== undefined)
        for (const { value } of firstOfEachValue(copies)) this.#report({ action: 'rename', file: name, from, value });
    }
    for (const [file, { name, copies }] of before) {
      if (names.has(file)) continue;
      const gone = missing(copies, copiesAt(this.#files, name));
      if (renamedFrom === undefined) this.#reportLoss('remove', name, gone);
      else this.#reportLoss('replace', name, gone, { from: fileName(this.#directory, renamedFrom) });
    }
  }
  /** `undone` has what never happened, since it followed the interrupted sync; the latest first. */
  lostPower(undone: readonly RawObservation[]): void {
    const before = this.#files;
    for (const { action, file: name, from = '' } of undone)
      for (const [file, tracked] of before)
        if (action === 'rename' && tracked.name === name) before.set(file, { ...tracked, name: from });
    // Such a call may have added the copy that is now gone, or removed the one that is back.
    const isNews =
      (name: string) =>
      ({ value }: Copy): boolean =>
        !undone.some((one) => one.file === name && one.value === value);
    this.#files = new Map();
    for (const [file, name] of this.#names()) {
      // Only a file that once had a copy can get one back.
      if (file.onRead === undefined) continue;
      const content = contentOf(file);
      const kept = before.get(file)?.copies.filter((copy) => isIn(content, copy)) ?? [];
      for (const copy of kept) copy.unsyncedIn = undefined;
      const back = this.#newCopies(content, kept, 0, withoutLastZeros(content, file.size).length);
      this.#track(file, { name, copies: [...kept, ...back] });
    }
    for (const { name, copies } of before.values())
      this.#reportLoss('lost', name, missing(copies, copiesAt(this.#files, name)).filter(isNews(name)));
    for (const { name, copies } of this.#files.values())
      for (const { value } of missing(copies, copiesAt(before, name)).filter(isNews(name)))
        this.#report({ action: 'restored', file: name, value });
  }
  restarted(): void {
    for (const { copies } of this.#files.values()) for (const copy of copies) copy.awaitsRead = true;
  }

  /** A copy counts as read with its last byte, since it may take two calls. */
  #read(file: File, from: number, to: number): void {
    const tracked = this.#files.get(file);
    if (tracked === undefined) return;
    const content = contentOf(file);
    const read = tracked.copies.filter(
      (one) => one.awaitsRead && one.end > from && one.end <= to && isIn(content, one),
    );
    for (const copy of read) copy.awaitsRead = false;
    for (const copy of firstOfEachValue(read))
      this.#report({ action: 'read', file: tracked.name, ...quoteMatch(content, copy) });
  }
  #newCopies(content: Buffer, known: readonly Copy[], from: number, to: number): readonly Copy[] {
    return this.#search
      .find(content, from, to)
      .filter(({ start, value }) => !known.some((copy) => copy.start === start && copy.value === value))
      .map((match) => {
        const bytes = Buffer.from(content.subarray(match.start, match.end));
        return { ...match, bytes, unsyncedIn: undefined, awaitsRead: false };
      });
  }
  #track(file: File, tracked: TrackedFile): void {
    if (tracked.copies.length === 0) this.#files.delete(file);
    else this.#files.set(file, tracked);
    // On a shared volume, a read may be another machine's.
    file.onRead ??= (from, to) => {
      if (!isShared(file)) this.#read(file, from, to);
    };
  }
  #names(): ReadonlyMap<File, string> {
    const { root, mounts } = this.#disk;
    const files = [{ entry: root, path: '/' }, ...(mounts?.all ?? [])].flatMap(({ entry, path }) =>
      filesIn(entry, path),
    );
    const names = new Map<File, string>();
    for (const [path, file] of files) {
      const name = fileName(this.#directory, path);
      // A file with hard links keeps the name by which it is known.
      if (!names.has(file) || name === this.#files.get(file)?.name) names.set(file, name);
    }
    return names;
  }
  /** The search doubts some matches, so a value counts as gone only if its bytes are nowhere in the file of that name. */
  #reportLoss(action: ObservedAction, name: string, gone: readonly Copy[], more: { from?: string } = {}): void {
    if (gone.length === 0) return;
    const [file] = [...this.#names()].find((entry) => entry[1] === name) ?? [];
    for (const copy of gone) {
      const { value, bytes } = copy;
      const start = file === undefined ? -1 : contentOf(file).indexOf(bytes);
      if (file !== undefined && start >= 0) {
        this.#track(file, {
          name,
          copies: [...copiesAt(this.#files, name), { ...copy, start, end: start + bytes.length }],
        });
        continue;
      }
      const isLastCopy = ![...this.#files.values()].some(({ copies }) => has(copies, value));
      this.#report({ action, file: name, ...more, value, ...(isLastCopy && { isLastCopy }) });
    }
  }
}
