/** The functions of a program in C, C++ or Rust, from its symbol table, or else from the symbols that it exports. */

import { qualifiedName } from '../../../core/demangle.ts';
import { getLong } from '../abi.ts';
import { stringAt, type CodeRange, type Sections } from './sections.ts';

export interface ProgramFunction extends CodeRange {
  readonly name: string;
  /** Outside Go. In Rust, `name` may only be that of the type or module around it, and stored sites have such names. */
  readonly symbol?: string;
  /** In Go: its name with the whole path of its package. */
  readonly fullName?: string;
  /** In Go: the source lines of its code, from its entry on, with those of the functions that are inlined in it. */
  readonly lines?: () => readonly { readonly file: string; readonly line: number }[];
  /** The source line of an address in it, such as `wal/wal.go:801`. */
  readonly lineAt?: (address: number) => string;
}

const symbolBytes = 24;
const STT_FUNC = 2;
/** Reserved names, and the standard libraries of C++ and Rust. */
const foreign = /^(?:_|<?(?:std|core|alloc)::)/;

export function functionSymbols(sections: Sections): readonly ProgramFunction[] {
  const isStripped = !sections.has('.symtab');
  const table = sections.get(isStripped ? '.dynsym' : '.symtab')?.read();
  const names = sections.get(isStripped ? '.dynstr' : '.strtab')?.read();
  if (table === undefined || names === undefined) return [];
  const functions: ProgramFunction[] = [];
  for (let at = 0; at < table.length; at += symbolBytes) {
    const isDefined = table.readUInt16LE(at + 6) !== 0;
    if (!isDefined || (table.readUInt8(at + 4) & 15) !== STT_FUNC) continue;
    const start = getLong(table, at + 8);
    functions.push({ name: stringAt(names, table.readUInt32LE(at)), start, end: start + getLong(table, at + 16) });
  }
  return functions;
}

/** Those outside the standard libraries, sorted by address. Nothing calls the `.cold` part of a function. */
export const elfFunctions = (sections: Sections): readonly ProgramFunction[] =>
  functionSymbols(sections)
    .filter(({ name, start, end }) => end > start && !name.includes('.cold'))
    .map((symbol) => ({ ...symbol, symbol: symbol.name, name: qualifiedName(symbol.name) }))
    .filter(({ name }) => !foreign.test(name))
    .sort((a, b) => a.start - b.start);
