/**
 * The functions and source lines of a program from Go 1.18 or newer. Its runtime needs this table, so a stripped program
 * has it too.
 */

import { FUNC, HEADER, isOwn, magics, shortName, shortPath, valueRanges } from '../../os/go/encoding.ts';
import { getLong } from '../abi.ts';
import { functionSymbols, type ProgramFunction } from './elf-symbols.ts';
import { Cursor, rangeAt, stringAt, type Sections } from './sections.ts';

/** Offsets in `moduledata`. */
const MODULE = { minPc: 160, text: 176 } as const;

/** 0 if a version of Go has moved the field: `minPc` is the address of the first function. */
function moduleText(module: Buffer, table: Buffer): number {
  const text = getLong(module, MODULE.text);
  const first = table.readUInt32LE(getLong(table, HEADER.functions));
  return getLong(module, MODULE.minPc) === text + first ? text : 0;
}

/** Where Go's code begins; 0 if unknown. With cgo that is not the start of `.text`, and from Go 1.26 on the header lacks it. */
function textStart(table: Buffer, sections: Sections): number {
  const module = sections.get('.go.module')?.read();
  const recorded = getLong(table, HEADER.text) || (module === undefined ? 0 : moduleText(module, table));
  return recorded || (functionSymbols(sections).find(({ name }) => name === 'runtime.text')?.start ?? 0);
}

/** Those outside the standard library, sorted by address. Null for any other program. */
export function goFunctions(sections: Sections): readonly ProgramFunction[] | null {
  const table = (sections.get('.gopclntab') ?? sections.get('.data.rel.ro.gopclntab'))?.read();
  if (table === undefined) return null;
  const base = magics.includes(table.readUInt32LE()) ? textStart(table, sections) : 0;
  if (base === 0) return [];
  const header = (field: keyof typeof HEADER): number => getLong(table, HEADER[field]);
  const word = (at: number): number => table.readUInt32LE(at);

  const rangesOf = (record: number, entry: number, field: number) =>
    valueRanges(new Cursor(table, header('values') + word(record + field)), entry);
  const pathOf = (record: number, file: number): string =>
    stringAt(table, header('files') + word(header('units') + 4 * (word(record + FUNC.unit) + file)));

  const linesOf = (record: number, entry: number) => {
    const files = rangesOf(record, entry, FUNC.files).map((range) => ({ ...range, path: pathOf(record, range.value) }));
    return rangesOf(record, entry, FUNC.lines).map(({ start, value }) => ({
      file: rangeAt(files, start)?.path ?? '',
      line: value,
    }));
  };
  const lineAt = (record: number, entry: number, address: number): string => {
    const ranges = (field: number) => rangesOf(record, entry, field);
    const files = ranges(FUNC.files);
    const file = files[0]?.value ?? 0;
    // Code that was inlined from another file, such as `os.Rename`, counts as the function's own line before it.
    const own = files.findLast(({ start, value }) => start <= address && value === file);
    const line = rangeAt(ranges(FUNC.lines), Math.min(address, (own?.end ?? Infinity) - 1))?.value ?? 0;
    return `${shortPath(pathOf(record, file))}:${line}`;
  };

  const functions: ProgramFunction[] = [];
  for (let i = 0; i < header('count'); i++) {
    const row = header('functions') + 8 * i;
    const record = header('functions') + word(row + 4);
    const name = stringAt(table, header('names') + word(record + FUNC.name));
    if (!isOwn(name)) continue;
    const start = base + word(row);
    const end = base + word(row + 8);
    functions.push({
      name: shortName(name),
      fullName: name,
      start,
      end,
      lines: () => linesOf(record, start),
      lineAt: (address) => lineAt(record, start, address),
    });
  }
  return functions;
}
