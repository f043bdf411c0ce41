/** The registers of x86-64, as GDB's remote protocol describes and encodes them. */

import { ints, longs, padded, setLong } from '../abi.ts';
import type { Thread } from '../kernel.ts';
import { REG, slots } from '../stub.ts';

interface Register {
  readonly name: string;
  readonly bytes: number;
  readonly type: string;
  readonly read: (slot: Buffer) => Buffer;
}

/** In the order of `gregset_t`. */
const saved = 'r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip'.split(' ');
const general = 'rax rbx rcx rdx rsi rdi rbp rsp r8 r9 r10 r11 r12 r13 r14 r15 rip'.split(' ');
const pointerTypes: Readonly<Record<string, string>> = { rbp: 'data_ptr', rsp: 'data_ptr', rip: 'code_ptr' };
/** Offsets in the area of `fxsave`, with which that of `xsave` begins. */
const FX = { control: 0, status: 2, mxcsr: 24, st: 32, xmm: 160, bytes: 512 } as const;

const inSlot = (name: string, at: number, bytes: number, type: string, savedBytes = bytes): Register => ({
  name,
  bytes,
  type,
  read: (slot) => padded(bytes, slot.subarray(at, at + savedBytes)),
});
const constant = (name: string, value: Buffer): Register => ({
  name,
  bytes: value.length,
  type: 'int',
  read: () => value,
});
const vectors = (prefix: string, count: number, at: number, bytes: number, type: string): readonly Register[] =>
  Array.from({ length: count }, (_, i) => inSlot(`${prefix}${i}`, slots.xsaveOffset + at + 16 * i, bytes, type));

/** gdb requires all of these names. */
const features: Readonly<Record<string, readonly Register[]>> = {
  core: [
    ...general.map((name) => inSlot(name, 8 * saved.indexOf(name), 8, pointerTypes[name] ?? 'int64')),
    inSlot('eflags', 8 * REG.eflags, 4, 'int32'),
    constant('cs', ints(0x33)),
    constant('ss', ints(0x2b)),
    ...['ds', 'es', 'fs', 'gs'].map((name) => constant(name, ints(0))),
    ...vectors('st', 8, FX.st, 10, 'i387_ext'),
    inSlot('fctrl', slots.xsaveOffset + FX.control, 4, 'int', 2),
    inSlot('fstat', slots.xsaveOffset + FX.status, 4, 'int', 2),
    ...['ftag', 'fiseg', 'fioff', 'foseg', 'fooff', 'fop'].map((name) => constant(name, ints(0))),
  ],
  sse: [...vectors('xmm', 16, FX.xmm, 16, 'uint128'), inSlot('mxcsr', slots.xsaveOffset + FX.mxcsr, 4, 'int')],
  linux: [constant('orig_rax', longs(-1))],
  // Delve finds the current goroutine through `fs_base`.
  segments: [inSlot('fs_base', 8 * REG.fsBase, 8, 'int'), constant('gs_base', longs(0))],
};

const registers = Object.values(features).flat();

/** `target.xml`, or a file that it includes. Delve finds registers only in included files. */
export function targetDescription(file: string): string | undefined {
  if (file === 'target.xml') {
    const includes = Object.keys(features).map((name) => `<xi:include href="${name}"/>`);
    return `<target><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi>${includes.join('')}</target>`;
  }
  if (!Object.hasOwn(features, file)) return undefined;
  const rows = features[file]?.map(
    ({ name, bytes, type }) => `<reg name="${name}" bitsize="${8 * bytes}" type="${type}"/>`,
  );
  return `<feature name="org.gnu.gdb.i386.${file}">${rows?.join('')}</feature>`;
}

/** All registers, in the order of the description. `result` replaces `rax`. */
export function readRegisters({ memory, slot }: Thread, result: number | null): Buffer {
  const bytes = memory.readSlot(slot, slots.xsaveOffset + FX.bytes);
  if (result !== null) setLong(bytes, 8 * REG.rax, result);
  return Buffer.concat(registers.map(({ read }) => read(bytes)));
}
