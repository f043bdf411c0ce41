import { describe, expect, it } from 'vitest';
import { skewedClock } from '../../src/cluster/vdso.ts';

interface Symbol {
  readonly name: string;
  readonly at: number;
  readonly size: number;
}

const pageBytes = 4096;
const [symbolsAt, namesAt, textAt, sectionsAt] = [0x100, 0x400, 0x800, 0x1000];
const tablesEnd = sectionsAt + 3 * 64;

/** An ELF file of whole pages with these symbols; whatever they cover is 0xcc, and so are `full` bytes behind the file's tables. */
function imageWith(symbols: readonly Symbol[], full = 0): Buffer {
  const image = Buffer.alloc(2 * pageBytes);
  image.set([0x7f, 0x45, 0x4c, 0x46, 2]);
  const wide = (at: number, ...values: readonly number[]): void => {
    values.forEach((value, i) => image.writeBigUInt64LE(BigInt(value), at + i * 8));
  };
  const names = symbols.map(({ name }) => `${name}\0`);
  image.write(`\0${names.join('')}`, namesAt, 'latin1');
  symbols.forEach(({ at, size }, i) => {
    image.writeUInt32LE(1 + names.slice(0, i).join('').length, symbolsAt + i * 24);
    wide(symbolsAt + i * 24 + 8, at, size);
    image.fill(0xcc, at, at + size);
  });
  const sections = [
    { type: 11, at: symbolsAt, size: symbols.length * 24, link: 1 },
    { type: 3, at: namesAt, size: names.join('').length + 1, link: 0 },
    { type: 1, at: tablesEnd, size: full, link: 0 },
  ];
  sections.forEach(({ type, at, size, link }, i) => {
    image.writeUInt32LE(type, sectionsAt + i * 64 + 4);
    wide(sectionsAt + i * 64 + 0x18, at, size);
    image.writeUInt32LE(link, sectionsAt + i * 64 + 0x28);
  });
  image.fill(0xcc, tablesEnd, tablesEnd + full);
  wide(0x28, sectionsAt);
  image.writeUInt16LE(64, 0x3a);
  image.writeUInt16LE(sections.length, 0x3c);
  return image;
}

/** Functions of these sizes, each right behind the last and with both of its names. */
function row(sizes: Readonly<Record<string, number>>): readonly Symbol[] {
  let at = textAt;
  return Object.entries(sizes).flatMap(([name, size]) => {
    const found = [name, `__vdso_${name}`].map((one) => ({ name: one, at, size }));
    at += size;
    return found;
  });
}

const jumps = row({ getcpu: 40, clock_gettime: 5, clock_getres: 5, gettimeofday: 5, time: 5, getrandom: 900 });
const long = row({ clock_gettime: 60, clock_getres: 127, gettimeofday: 673, time: 40, getcpu: 44 });
const apart = [
  ...row({ clock_gettime: 888, clock_getres: 127, gettimeofday: 673 }),
  { name: '__vdso_time', at: 0xf00, size: 32 },
  { name: 'time', at: 0xf20, size: 5 },
  { name: 'getcpu', at: 0xf25, size: 44 },
];
const fullPage = 2 * pageBytes - tablesEnd - 100;
const isOfTime = ({ name }: Pick<Symbol, 'name'>): boolean =>
  /^(__vdso_)?(clock_gettime|gettimeofday|time)$/.test(name);

/** The image with the clock in it. */
function withClock(image: Buffer): Buffer {
  const skewed = Buffer.from(image);
  for (const { at, bytes } of skewedClock(image).patches) skewed.set(bytes, at);
  return skewed;
}

describe('patching the clock of a vDSO', () => {
  it.each([
    ['whose functions are jumps', jumps, 0],
    ['with long functions', long, 0],
    ['with long functions and a full last page', long, fullPage],
    ['whose names have functions of their own', apart, 0],
  ])('%s leaves all other functions unchanged', (_name, symbols, full) => {
    const image = imageWith(symbols, full);
    const skewed = withClock(image);
    const own = symbols.filter(isOfTime);
    const changed = [...image.keys()].filter((at) => image[at] !== skewed[at]);
    const isFree = (at: number): boolean =>
      (image[at] === 0 && at >= tablesEnd) || own.some((one) => at >= one.at && at < one.at + one.size);
    expect(changed.filter((at) => !isFree(at))).toEqual([]);
    for (const { at } of own) {
      expect(skewed[at]).toBe(0xe9);
      expect(changed).toContain(at + 5 + skewed.readInt32LE(at + 1));
    }
    // It is found again, with its skew where it was written.
    expect(skewedClock(skewed)).toEqual({ pointerAt: skewedClock(image).pointerAt, patches: [] });
  });

  it.each([
    ['nowhere is room', imageWith(jumps, fullPage), 'has no room for another clock'],
    [
      'a function is too short for a jump',
      imageWith(row({ clock_gettime: 2, getcpu: 44, gettimeofday: 9, time: 9 })),
      'no room',
    ],
    ['a function is missing', imageWith(row({ clock_gettime: 200, gettimeofday: 200 })), 'has no time'],
    [
      'it is of a program of 32 bits',
      Buffer.from('\x7fELF\x01'.padEnd(pageBytes, '\0'), 'latin1'),
      'not a 64-bit ELF file',
    ],
  ])('fails where %s', (_name, image, why) => {
    expect(() => skewedClock(image)).toThrow(why);
  });
});
