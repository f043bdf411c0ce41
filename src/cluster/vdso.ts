/**
 * Computes the patches to a process's vDSO, the code through which programs read the time without a system call. They
 * offset the wall clock by a number in writable memory. The layout varies between kernels: some functions
 * are only a jump, with the next function right after it. So each time function is replaced by a jump to new code in
 * unused space.
 */

/**
 * clock_gettime asks the kernel and adds the skew to the realtime clocks (0 and 5). The two others call it.
 *
 *     clock_gettime:  mov eax, 228; syscall; test edi, edi; jz 1f; cmp edi, 5; jnz 2f
 *     1:              mov ecx, 1000000000; mov eax, ecx; imul qword [rsi]; add rax, [rsi+8]
 *                     mov rdx, [rip+pointer]; add rax, [rdx]
 *                     cqo; idiv rcx; mov [rsi], rax; mov [rsi+8], rdx; xor eax, eax
 *     2:              ret
 *     gettimeofday:   test rdi, rdi; jz 3f; push rdi; mov rsi, rdi; xor edi, edi; call clock_gettime; pop rdi
 *                     mov rax, [rdi+8]; xor edx, edx; mov ecx, 1000; div rcx; mov [rdi+8], rax
 *     3:              xor eax, eax; ret
 *     time:           push rdi; sub rsp, 16; mov rsi, rsp; xor edi, edi; call clock_gettime; pop rax; pop rdx; pop rdi
 *                     test rdi, rdi; jz 4f; mov [rdi], rax
 *     4:              ret
 *     pointer:        .quad 0
 */
const code = Buffer.from(
  'b8e40000000f0585ff740583ff057526b900ca9a3b89c848f72e48034608488b1553000000480302489948f7f94889064889560831c0c3' +
    '4885ff741e574889fe31ffe8b9ffffff5f488b470831d2b9e803000048f7f14889470831c0c3' +
    '574883ec104889e631ffe894ffffff585a5f4885ff7403488907c3' +
    '0000000000000000',
  'hex',
);
const entries = { clock_gettime: 0, gettimeofday: 0x37, time: 0x5d } as const;
const pointerAt = 0x78;

const jumpBytes = 5;
const jumpOpcode = 0xe9;

export interface Patch {
  /** Address in the image. */
  readonly at: number;
  readonly bytes: Buffer;
}

export interface SkewedClock {
  /** The offset of the skew's address, which the caller fills in. The skew is in nanoseconds, and has 64 bits. */
  readonly pointerAt: number;
  /** The patches to write first, while no thread executes the image; empty if it is patched already. */
  readonly patches: readonly Patch[];
}

/** Throws an Error that says why if the image can't be patched. */
export function skewedClock(image: Buffer): SkewedClock {
  const elf = readElf(image);
  const functions = Object.entries(entries).map(([name, entry]) => {
    // Programs use the `__vdso_` name. A kernel may give both names the same address or different ones.
    const starts = new Set(
      elf.symbols.filter((symbol) => symbol.name === `__vdso_${name}` || symbol.name === name).map(({ at }) => at),
    );
    if (starts.size === 0) throw new Error(`the vDSO of this kernel has no ${name}`);
    return { entry, starts: [...starts] };
  });
  const starts = functions.flatMap((one) => one.starts);
  const [clock = 0] = starts;
  const target = clock + jumpBytes + image.readInt32LE(clock + 1);
  if (image[clock] === jumpOpcode && image.subarray(target, target + pointerAt).equals(code.subarray(0, pointerAt))) {
    return { pointerAt: target + pointerAt, patches: [] };
  }
  const room = starts.every((at) => isOwn(elf, at, at, jumpBytes)) ? roomFor(elf, starts) : undefined;
  if (room === undefined) throw new Error('the vDSO of this kernel has no room for another clock');
  const jumps = functions.flatMap(({ entry, starts: from }) =>
    from.map((at) => ({ at, bytes: jump(at, room + entry) })),
  );
  return { pointerAt: room + pointerAt, patches: [{ at: room, bytes: code }, ...jumps] };
}

function jump(from: number, to: number): Buffer {
  const bytes = Buffer.alloc(jumpBytes, jumpOpcode);
  bytes.writeInt32LE(to - (from + jumpBytes), 1);
  return bytes;
}

/**
 * Finds room for the code: after the image's contents within its last page, or else inside one of the replaced
 * functions.
 */
function roomFor(elf: Elf, functions: readonly number[]): number | undefined {
  const behind = aligned(elf.end);
  const free = elf.image.subarray(behind, behind + code.length);
  if (free.length === code.length && free.every((byte) => byte === 0)) return behind;
  return functions
    .map((start) => ({ start, inside: aligned(start + jumpBytes) }))
    .find(({ start, inside }) => isOwn(elf, start, inside, code.length))?.inside;
}

const aligned = (address: number): number => Math.ceil(address / 16) * 16;

/** Whether these bytes belong to the function that starts at `start`, and to no other. */
function isOwn({ symbols }: Elf, start: number, from: number, length: number): boolean {
  const to = from + length;
  return (
    symbols.some(({ at, size }) => at === start && to <= at + size) &&
    symbols.every(({ at, size }) => at === start || at >= to || at + size <= from)
  );
}

interface Elf {
  readonly image: Buffer;
  /** The dynamic symbols. */
  readonly symbols: readonly { readonly name: string; readonly at: number; readonly size: number }[];
  /** The offset at which the file's contents end. */
  readonly end: number;
}

const elfOf64Bits = Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2]);
const noContent = 8;
const dynamicSymbols = 11;

/** Parses a 64-bit ELF file (System V ABI, chapters 4 and 5) whose addresses equal its offsets, as in every vDSO. */
function readElf(image: Buffer): Elf {
  if (!image.subarray(0, elfOf64Bits.length).equals(elfOf64Bits)) throw new Error('the vDSO is not a 64-bit ELF file');
  const wide = (offset: number): number => Number(image.readBigUInt64LE(offset));
  const table = (start: number, entryBytes: number, count: number): readonly number[] =>
    Array.from({ length: count }, (_, i) => start + i * entryBytes);
  const segments = table(wide(0x20), image.readUInt16LE(0x36), image.readUInt16LE(0x38));
  const sections = table(wide(0x28), image.readUInt16LE(0x3a), image.readUInt16LE(0x3c));
  const typeOf = (section: number): number => image.readUInt32LE(section + 4);
  const startOf = (section: number): number => wide(section + 0x18);
  const endOf = (section: number): number => startOf(section) + wide(section + 0x20);
  const symbols = sections
    .filter((section) => typeOf(section) === dynamicSymbols)
    .flatMap((section) => {
      const names = startOf(sections[image.readUInt32LE(section + 0x28)] ?? 0);
      return table(startOf(section), 0x18, (endOf(section) - startOf(section)) / 0x18).map((symbol) => {
        const name = names + image.readUInt32LE(symbol);
        const text = image.toString('latin1', name, image.indexOf(0, name));
        return { name: text, at: wide(symbol + 8), size: wide(symbol + 0x10) };
      });
    });
  const end = Math.max(
    wide(0x28) + sections.length * image.readUInt16LE(0x3a),
    ...segments.map((segment) => wide(segment + 0x10) + wide(segment + 0x28)),
    ...sections.filter((section) => typeOf(section) !== noContent).map(endOf),
  );
  return { image, symbols, end };
}
