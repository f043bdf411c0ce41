/** A real file in memory, behind shared memory and the mappings of simulated files. */

import { closeSync, fstatSync, ftruncateSync, readSync } from 'node:fs';
import realProcess from 'node:process';
import type { MappedFile } from '../address-space.ts';
import type { Kernel } from '../kernel.ts';
import { Stub } from '../stub.ts';
import { writeAllAt } from '../../../core/write-all.ts';

export class MemoryFile implements MappedFile {
  readonly #fd = Stub.root().process.createMemoryFile();
  readonly isWritable = true;
  mayHaveStores = false;
  /** The machines that have mapped its file: several, on a volume that containers share. */
  readonly machines = new Set<string>();
  #wasMapped = false;
  #takeBack: (() => Buffer) | null = null;

  constructor(owner: Pick<Kernel, 'cleanups'>, size: number) {
    ftruncateSync(this.#fd, size);
    owner.cleanups.push(() => closeSync(this.#fd));
  }
  get fd(): number {
    this.reclaim();
    return this.#fd;
  }
  get realPath(): string {
    this.#wasMapped = true;
    return `/proc/${realProcess.pid}/fd/${this.fd}`;
  }
  onWritable(): void {
    this.mayHaveStores = true;
  }
  lend(size: number, takeBack: () => Buffer): Buffer | null {
    if (this.#wasMapped || fstatSync(this.#fd).size !== size) return null;
    const contents = Buffer.alloc(size);
    readSync(this.#fd, contents, 0, size, 0);
    this.#wasMapped = true;
    this.#takeBack = takeBack;
    return contents;
  }
  reclaim(): void {
    const takeBack = this.#takeBack;
    if (takeBack === null) return;
    this.#takeBack = null;
    const contents = takeBack();
    writeAllAt(this.#fd, contents, 0);
  }
}
