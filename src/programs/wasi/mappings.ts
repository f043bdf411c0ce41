/** `mmap` for WebAssembly, which has none: a mapping is a copy in the program's memory, and the writes of the process keep it current. */

import type { File } from '../entries.ts';
import type { Process } from '../process.ts';
import type { Memory } from './memory.ts';

export interface Mapping {
  readonly file: File;
  readonly fd: number;
  /** In the file. */
  readonly offset: number;
  /** In the memory. */
  readonly at: number;
  readonly length: number;
  /** The program has asked for more than `length`. */
  readonly isCut: boolean;
  /** What the program stores there belongs to the file. */
  readonly writesBack: boolean;
}

const pageBytes = 4096;

export class Mappings {
  readonly #all = new Set<Mapping>();
  readonly #process: Process;
  readonly #memory: Memory;

  constructor(process: Process, memory: Memory) {
    this.#process = process;
    this.#memory = memory;
  }

  add(mapping: Mapping): void {
    this.#all.add(mapping);
    this.#copy(mapping, 0, mapping.file.size);
  }
  delete(mapping: Mapping): void {
    this.#all.delete(mapping);
  }
  around(address: number): Mapping | undefined {
    return [...this.#all].find(({ at, length }) => at <= address && address < at + length);
  }

  /** The process has changed these bytes of a file. */
  changed(file: File, from: number, to: number): void {
    for (const mapping of this.#all) if (mapping.file === file) this.#copy(mapping, from, to);
  }
  #copy({ file, offset, at, length, isCut }: Mapping, from: number, to: number): void {
    if (isCut && file.size > offset + length)
      this.#process.world.refuse(
        `a mapped file of more than ${length / 2 ** 20} MiB`,
        'for which a simulated process has no room',
      );
    const [start, end] = [Math.max(from, offset), Math.min(to, offset + length, file.size)];
    if (start < end) file.data.copy(this.#memory.bytes(at, length), start - offset, start, end);
  }

  /** Puts into the page cache what the program has stored in the mappings of a file, or of all files. */
  writeBack(only?: File): void {
    for (const { file, offset, at, length, writesBack } of this.#all) {
      if (!writesBack || (only !== undefined && only !== file)) continue;
      const mapped = this.#memory.bytes(at, Math.max(0, Math.min(length, file.size - offset)));
      for (let from = 0; from < mapped.length; from += pageBytes) {
        const page = mapped.subarray(from, from + pageBytes);
        const isSame = page.compare(file.data, offset + from, offset + from + page.length) === 0;
        if (!isSame) this.#process.host.disk.write(file, page, offset + from);
      }
    }
  }
}
