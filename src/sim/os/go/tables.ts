/**
 * The tables with which the runtime of Go unwinds its stacks, read from a program's memory. Stripped
 * programs and WebAssembly have them too. The layouts are those of `moduledata`, `_func` and `inlinedCall` in `runtime`.
 */

import type { StackFrame } from '../../../core/stacks.ts';
import { FUNC, HEADER, isOwn, magics, shortName, shortPath, valueRanges } from './encoding.ts';
import { Cursor, getLong, rangeAt, stringAt, type CodeRange } from '../code-tables.ts';

export interface GoMemory {
  /** The toolchain that has built the program, such as `go1.27.5`. */
  readonly version: string;
  /** Returns no bytes for a bad address. */
  read(address: number, length: number): Buffer;
  /** Where the program's initialized variables are. */
  readonly data: readonly CodeRange[];
  readonly isWebAssembly: boolean;
}

const MODULE = { header: 0, names: 8, functions: 104, minPc: 160, text: 176, bss: 224, bssEnd: 232 } as const;
const inlineIndexTable = 2;
const inlineTreeData = 3;
const inlineDepthMax = 32;
/** With the minor versions of Go that have each. Any release may move a field, and nothing in the tables says so. */
const layouts = [
  { from: 18, to: 19, funcBytes: 40, funcData: 304, call: { bytes: 20, name: 12, parent: 16 } },
  { from: 20, to: 26, funcBytes: 44, funcData: 320, call: { bytes: 16, name: 4, parent: 8 } },
  { from: 27, to: 27, funcBytes: 44, funcData: 344, call: { bytes: 16, name: 4, parent: 8 } },
] as const;
type Layout = (typeof layouts)[number];

/** Undefined for other versions, and for a build between two releases, such as `go1.27-devel_5f1c2a`. */
export function layoutOf(version: string): Layout | undefined {
  const minor = Number(/^go1\.(\d+)(?:\.\d|rc\d| |$)/.exec(version)?.[1]);
  return layouts.find(({ from, to }) => minor >= from && minor <= to);
}

/** Finds `moduledata` by its first two fields, which point to the header of the tables and just behind it. */
function findModule(memory: GoMemory, moduleBytes: number): Buffer {
  for (const { start, end } of memory.data) {
    const data = memory.read(start, end - start);
    for (let at = 0; at + moduleBytes <= data.length; at += 8) {
      const address = getLong(data, at + MODULE.header);
      const distance = getLong(data, at + MODULE.names) - address;
      if (distance <= HEADER.functions || distance > 256) continue;
      const header = memory.read(address, distance);
      if (header.length > 0 && magics.includes(header.readUInt32LE()) && getLong(header, HEADER.names) === distance)
        return data.subarray(at, at + moduleBytes);
    }
  }
  throw new Error('the tables were not found');
}

export interface GoPlace {
  /** The function and those that are inlined at this address, from the innermost. */
  readonly frames: readonly StackFrame[];
  /** From the stack pointer to the return address. */
  readonly frameBytes: number;
}

export interface GoTables {
  /** The variables that begin as zeros, and may hold pointers. */
  readonly bss: CodeRange;
  /** Null for an address outside Go's code. */
  placeAt(pc: number): GoPlace | null;
}

/** It and `placeAt` throw if the memory has another layout. */
export function goTables(memory: GoMemory, layout: Layout): GoTables {
  const module = findModule(memory, layout.funcData + 8);
  const field = (name: keyof typeof MODULE): number => getLong(module, MODULE[name]);
  const tableEnd = field('functions') + getLong(module, MODULE.functions + 8);
  const table = memory.read(field('header'), tableEnd - field('header'));
  const header = (name: keyof typeof HEADER): number => getLong(table, HEADER[name]);
  const word = (at: number): number => table.readUInt32LE(at);
  // In WebAssembly an address is a function's index times 65,536, plus a block. Newer tables hold only the index.
  const scale = memory.isWebAssembly && word(header('functions')) < field('minPc') ? 2 ** 16 : 1;
  const functions = Array.from({ length: header('count') }, (_, i) => {
    const row = header('functions') + 8 * i;
    const [start, end] = [field('text') + scale * word(row), field('text') + scale * word(row + 8)];
    return { start, end, record: header('functions') + word(row + 4) };
  });

  const placeAt = (pc: number): GoPlace | null => {
    const { start, record } = rangeAt(functions, pc) ?? {};
    if (start === undefined || record === undefined) return null;
    const valueAt = (offset: number, address: number): number => {
      const values = word(record + offset);
      if (values === 0) return -1;
      return rangeAt(valueRanges(new Cursor(table, header('values') + values), start), address)?.value ?? -1;
    };
    const frameAt = (nameOffset: number, address: number): StackFrame => {
      const name = stringAt(table, header('names') + nameOffset);
      const file = word(header('units') + 4 * (word(record + FUNC.unit) + valueAt(FUNC.files, address)));
      const at = `${shortPath(stringAt(table, header('files') + file))}:${valueAt(FUNC.lines, address)}`;
      return { function: shortName(name), at, ...(!isOwn(name) && { isRuntime: true }) };
    };
    const inlinedCallAt = (address: number): Buffer | null => {
      const tableCount = word(record + FUNC.tableCount);
      const index = tableCount > inlineIndexTable ? valueAt(layout.funcBytes + 4 * inlineIndexTable, address) : -1;
      if (index < 0) return null;
      const tree =
        getLong(module, layout.funcData) + word(record + layout.funcBytes + 4 * (tableCount + inlineTreeData));
      const call = memory.read(tree + index * layout.call.bytes, layout.call.bytes);
      const isName = call.length > 0 && table[header('names') + call.readInt32LE(layout.call.name) - 1] === 0;
      if (isName && rangeAt(functions, start + call.readInt32LE(layout.call.parent))?.start === start) return call;
      // Without the inlined call, the outer function would get the inner line.
      throw new Error('the inlined calls were not found');
    };
    const frames: StackFrame[] = [];
    let address = pc;
    for (let call; frames.length < inlineDepthMax && (call = inlinedCallAt(address)) !== null;) {
      frames.push(frameAt(call.readInt32LE(layout.call.name), address));
      address = start + call.readInt32LE(layout.call.parent);
    }
    frames.push(frameAt(word(record + FUNC.name), address));
    return { frames, frameBytes: valueAt(FUNC.frameBytes, pc) };
  };
  return { bss: { start: field('bss'), end: field('bssEnd') }, placeAt };
}
