/** The encoding and the names in the `pclntab` of Go 1.18 or newer: `pcHeader` and `_func` in the package `runtime`. */

import type { CodeRange, Cursor } from '../code-tables.ts';

export const magics = [0xfffffff0, 0xfffffff1];
export const HEADER = { count: 8, text: 24, names: 32, units: 40, files: 48, values: 56, functions: 64 } as const;
export const FUNC = { name: 4, frameBytes: 16, files: 20, lines: 24, tableCount: 28, unit: 32 } as const;

const standardFolders = new Set(
  `archive arena bufio bytes cmp compress container context crypto database debug embed encoding errors expvar flag fmt go hash
  html image index internal io iter log maps math mime net os path plugin reflect regexp runtime simd slices sort strconv
  strings structs sync syscall testing text time type unicode unique unsafe uuid vendor weak`.split(/\s+/),
);

export function isOwn(name: string): boolean {
  if (/^[\w-]+(?:\.[\w-]+)+\//.test(name)) return !/^(?:golang\.org\/x\/|type\.)/.test(name);
  const [folder] = /^[\w-]+(?=[./])/.exec(name) ?? [];
  return folder !== undefined && !standardFolders.has(folder);
}

/** Without type arguments, and with only the last folder of the package that is no version. */
export const shortName = (name: string): string =>
  name
    .replace(/\[.*\]/, '')
    .replace(/\/v\d+\./, '.')
    .replace(/.*\//, '');

export const shortPath = (path: string): string =>
  path
    .replace(/(?:\/v\d+)?@[^/]*/, '')
    .split('/')
    .slice(-2)
    .join('/');

/** Decodes a table that gives each address of a function a value: pairs of a change, and a length of code. */
export function valueRanges(cursor: Cursor, entry: number): readonly (CodeRange & { readonly value: number })[] {
  const ranges = [];
  for (let value = -1, start = entry; ;) {
    const zigzag = cursor.unsigned();
    if (zigzag === 0 && start > entry) return ranges;
    value += zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    const end = start + cursor.unsigned();
    ranges.push({ start, end, value });
    start = end;
  }
}
