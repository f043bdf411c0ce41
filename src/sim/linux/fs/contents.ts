/**
 * The contents of regular files. A file that a program maps gets a real copy in memory, because stores to a mapping make
 * no system call. They reach the simulated disk when the file is synced, and when the machine's programs end.
 */

import { closeSync, ftruncateSync, openSync, readSync } from 'node:fs';
import { isShared, type File } from '../../os/fs/entries.ts';
import { noBytes, pageBytes, pageDown, pageUp, resultOf } from '../abi.ts';
import type { MappedFile } from '../mapping.ts';
import type { Blocking, Kernel } from '../kernel.ts';
import { Watches } from './inotify.ts';
import { MemoryFile } from './memory-file.ts';
import { isLibrary, libraryCopy } from './unpacked-libraries.ts';
import type { SyncTarget } from '../../os/fs/disk.ts';
import type { SyncScope } from '../../os/fs/durability.ts';
import { writeAllAt } from '../../../core/write-all.ts';

/** The simulated disk keeps each file in one buffer. */
const fileBytesMax = 2 ** 32;
const realFilesMax = 32;
/** Node.js reads and writes less than 2 GiB at a time. */
const pieceBytes = 2 ** 24;
/** Most of a mapped file is unchanged at a sync, so it is compared in pieces of many pages first. */
const compared = Buffer.allocUnsafe(2 ** 17);

function readReal(fd: number, at: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  return bytes.subarray(0, readSync(fd, bytes, 0, length, at));
}

/** The path of an installed file that no program has changed. */
const unchangedPath = (file: File): string | undefined =>
  file.realChangedMs === undefined ? undefined : file.realPath;

class Copies extends Map<File, MemoryFile> {}

export class Contents {
  readonly #kernel: Kernel;
  readonly #copies = new Copies();
  /** Those of shared volumes that this machine has mapped. */
  readonly #sharedCopies = new Copies();
  readonly #mappedReal = new Map<File, MappedFile>();
  readonly #libraries = new Map<File, MappedFile>();
  /** Installed files are read in pieces: a JVM reads a few pages of an archive that has 100 MB. */
  readonly #realFiles = new Map<string, number>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    kernel.cleanups.unshift(() => {
      this.#closeRealFiles();
      try {
        this.collectAll();
      } catch (thrown) {
        // No program is left to get an error of the disk.
        resultOf(thrown);
      }
      this.#releaseSharedCopies();
    });
  }
  /** A copy that outlived its mappings would keep what a power cut takes from the file. */
  #releaseSharedCopies(): void {
    for (const [file, copy] of this.#sharedCopies) {
      copy.machines.delete(this.#kernel.host.name);
      if (copy.machines.size > 0) continue;
      this.#copiesFor(file).delete(file);
      ftruncateSync(copy.fd, 0);
    }
  }
  /** The mappings of a file on a shared volume are the same memory in all containers. */
  #sharersOf(file: File) {
    return isShared(file) ? this.#kernel.host.container?.shared : undefined;
  }
  #copiesFor(file: File): Copies {
    return this.#sharersOf(file)?.subsystem(Copies) ?? this.#copies;
  }
  #closeRealFiles(): void {
    for (const fd of this.#realFiles.values()) closeSync(fd);
    this.#realFiles.clear();
  }
  #openReal(path: string): number {
    if (this.#realFiles.size > realFilesMax) this.#closeRealFiles();
    const fd = this.#realFiles.getOrInsertComputed(path, () => openSync(path, 'r'));
    // The digests of its image and mounts stand for a container's files.
    if (this.#kernel.host.container === undefined) this.#kernel.usage.noteRead(path);
    return fd;
  }

  /** The real file that has the same contents, if there is one. Call it instead of `read`. */
  realPathOf(file: File): string | undefined {
    const path = this.#copiesFor(file).has(file) ? undefined : unchangedPath(file);
    // Fails with EACCES here, and not in the stub.
    if (path !== undefined) this.#openReal(path);
    return path;
  }
  /** The result is valid until the file changes. */
  read(file: File, at: number, most: number): Buffer {
    const length = Math.min(most, file.size - at);
    if (length <= 0) return noBytes;
    const copy = this.#copiesFor(file).get(file);
    if (copy?.mayHaveStores === true) return readReal(copy.fd, at, length);
    const path = unchangedPath(file);
    return path === undefined ? file.data.subarray(at, at + length) : readReal(this.#openReal(path), at, length);
  }
  write(file: File, bytes: Uint8Array, at: number): number {
    this.#beforeChange(file, at + bytes.length);
    const count = this.#kernel.host.disk.write(file, bytes, at);
    this.#copiesFor(file).get(file)?.write(bytes.subarray(0, count), at);
    this.#kernel.subsystem(Watches).modified(file);
    return count;
  }
  /** A shared mapping of an installed file shows the real one, which will lack the change. So it moves to a copy. */
  #beforeChange(file: File, size: number): void {
    if (size > fileBytesMax) this.#kernel.refuse('a file of more than 4 GiB', 'EFBIG');
    this.#libraries.delete(file);
    const real = this.#mappedReal.get(file);
    if (real === undefined) return;
    this.#mappedReal.delete(file);
    for (const memory of new Set(this.#kernel.threads.map((thread) => thread.memory)))
      for (const mapping of memory.mappings.filter((one) => one.file === real && one.isShared))
        memory.map({ ...mapping, file: this.mappable(file, true) });
  }
  truncate(file: File, size: number): void {
    this.#beforeChange(file, size);
    this.#kernel.host.disk.truncate(file, size);
    file.changedMs = file.statusMs = this.#kernel.host.wallMs();
    this.#copiesFor(file).get(file)?.truncate(size);
    this.#kernel.subsystem(Watches).modified(file);
  }

  /** The real file behind a private mapping. */
  privatelyMappable(file: File): MappedFile {
    if (unchangedPath(file) !== undefined || isShared(file) || this.#copies.has(file))
      return this.mappable(file, false);
    const contents = this.read(file, 0, file.size);
    if (!isLibrary(contents)) return this.mappable(file, false);
    return this.#libraries.getOrInsertComputed(file, () => libraryCopy(this.#kernel, contents));
  }
  /** The real file behind a mapping. `mayWrite`: the mapping is shared, and the file is open for writing. */
  mappable(file: File, mayWrite: boolean): MappedFile {
    let copy = this.#copiesFor(file).get(file);
    if (copy !== undefined) return this.#use(file, copy);
    const realPath = unchangedPath(file);
    if (realPath !== undefined && !mayWrite && !isShared(file)) {
      // Fails with EACCES here, and not in the stub.
      this.#openReal(realPath);
      return this.#mappedReal.getOrInsertComputed(file, () => ({ realPath, isWritable: false }));
    }
    copy = new MemoryFile(this.#sharersOf(file) ?? this.#kernel, file.size);
    for (let at = 0; at < file.size; at += pieceBytes) {
      const piece = file.data.subarray(at, Math.min(at + pieceBytes, file.size));
      // Zeros that are not written take no memory.
      if (!piece.equals(Buffer.alloc(piece.length))) writeAllAt(copy.fd, piece, at);
    }
    this.#copiesFor(file).set(file, copy);
    this.#beforeChange(file, 0);
    return this.#use(file, copy);
  }
  #use(file: File, copy: MemoryFile): MemoryFile {
    const { name, disk } = this.#kernel.host;
    copy.machines.add(name);
    disk.joinVolume(file);
    if (isShared(file)) this.#sharedCopies.set(file, copy);
    return copy;
  }
  /** Writes the pages that programs have changed through mappings. */
  #collect(file: File, [from, to]: SyncScope['range'] = [0, Infinity]): void {
    const copy = this.#copiesFor(file).get(file);
    if (copy?.mayHaveStores !== true) return;
    const end = Math.min(file.size, pageUp(to));
    for (let start = pageDown(from); start < end; start += compared.length) {
      const bytes = compared.subarray(0, readSync(copy.fd, compared, 0, Math.min(compared.length, end - start), start));
      if (bytes.equals(file.data.subarray(start, start + bytes.length))) continue;
      for (let at = start; at < start + bytes.length; at += pageBytes) {
        const page = bytes.subarray(at - start, at - start + pageBytes);
        if (!page.equals(file.data.subarray(at, at + page.length))) this.#kernel.host.disk.write(file, page, at);
      }
    }
  }
  collectAll(): void {
    for (const file of [...this.#copies.keys(), ...this.#sharedCopies.keys()]) this.#collect(file);
  }

  /** Only the calling thread waits for the disk. `action` makes the changes durable. */
  *waitForDisk(call: 'fsync' | 'fdatasync' | 'read' | 'write', action?: () => void): Blocking {
    const { owner, host, wake } = this.#kernel;
    const sync = { result: NaN };
    owner.after(host.disk.takesUs(call), `fs.${call}`, () => {
      try {
        action?.();
        sync.result = 0;
      } catch (thrown) {
        sync.result = resultOf(thrown);
      }
      wake();
    });
    yield { isReady: () => !Number.isNaN(sync.result), isUninterruptible: true };
    return sync.result;
  }
  failSync(target: SyncTarget): void {
    if (target.entry.kind === 'file') this.#collect(target.entry);
    this.#kernel.host.disk.failSync(target);
  }
  *sync(target: SyncTarget, scope: SyncScope): Blocking {
    const { entry } = target;
    const { disk } = this.#kernel.host;
    if (entry.kind === 'file') this.#collect(entry, scope.range);
    // A database that recovers syncs all its files, and nearly all are clean.
    if (disk.needsSync(entry, scope))
      return yield* this.waitForDisk(scope.isDataOnly === true ? 'fdatasync' : 'fsync', disk.startSync(target, scope));
    disk.sync(target, scope);
    return 0;
  }
}
