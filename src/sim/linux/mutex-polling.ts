/**
 * A thread may poll under a mutex for what another thread will do. An uncontended mutex needs no system call, so that
 * other thread would never run, and a real timer would stop the loop after a different number of rounds each time.
 * So the C library's symbol `pthread_mutex_unlock` leads through the stub, which counts the calls and yields after many.
 */

import { statSync } from 'node:fs';
import { attempt } from '../../core/errors.ts';
import { getLong, longs } from './abi.ts';
import type { AddressSpace } from './address-space.ts';
import { readSections, stringAt } from './sites/sections.ts';
import { Stub } from './stub.ts';

/** Before glibc 2.34 the function is in libpthread, which is loaded before libc. */
const cLibrary = /\/(?:libc|libpthread|ld-musl)(?:-[\w.]+)?\.so[.\d]*$/;
const symbolBytes = 24;

/** Both are relative to the library's first address. */
interface DynamicSymbol {
  readonly value: number;
  readonly valueAddress: number;
}

const symbols = new Map<string, DynamicSymbol | null>();

function findUnlock(path: string): DynamicSymbol | null {
  const sections = readSections(path);
  const section = sections.get('.dynsym');
  const names = sections.get('.dynstr')?.read();
  if (section === undefined || names === undefined) return null;
  const table = section.read();
  for (let at = 0; at < table.length; at += symbolBytes) {
    const value = getLong(table, at + 8);
    if (value !== 0 && stringAt(names, table.readUInt32LE(at)) === 'pthread_mutex_unlock')
      return { value, valueAddress: section.address + at + 8 };
  }
  return null;
}

/** Call it when a loader has mapped a library at `base`, before it resolves symbols. Only the first C library counts. */
export function interposeUnlock(memory: AddressSpace, base: number): void {
  const mapping = memory.mappingAt(base);
  if (memory.countsUnlocks || mapping?.file?.isWritable !== false || !cLibrary.test(mapping.name)) return;
  const { realPath } = mapping.file;
  const find = () =>
    symbols.getOrInsertComputed(`${realPath} ${statSync(realPath).ctimeMs}`, () => findUnlock(realPath));
  const symbol = attempt(find, null);
  if (symbol === null || base + symbol.valueAddress + 8 > mapping.end) return;
  const { wrapper, target } = Stub.root().unlock;
  memory.stub.store(target, longs(base + symbol.value));
  memory.patch(base + symbol.valueAddress, longs(wrapper - base));
  memory.countsUnlocks = true;
}
