/** Reads the names of functions in the symbols of C++ and Rust. */

const rustEscapes: Readonly<Record<string, string>> = { LT: '<', GT: '>', RF: '&', BP: '*', LP: '(', RP: ')', C: ',' };

const unescapeRust = (part: string): string =>
  part
    .replace(/^_\$/, '$')
    .replaceAll('..', '::')
    .replaceAll(/\$u([\da-f]{2})\$|\$([A-Z]+)\$/g, (all, hex: string | undefined, name: string) =>
      hex === undefined ? (rustEscapes[name] ?? all) : String.fromCharCode(parseInt(hex, 16)),
    );

/**
 * The qualified name in a symbol of C++ or Rust, up to its first type argument. A full demangler would keep the types
 * and hashes, which change with unrelated edits. Any other symbol is returned as it is.
 */
export function qualifiedName(symbol: string): string {
  const [prefix] = /^_ZN?[KL]?(?=\d)|^_R[A-Za-z_\d]*?Cs[A-Za-z\d]+_(?=\d)/.exec(symbol) ?? [];
  if (prefix === undefined) return symbol;
  // In Rust's `_R` symbols, the type of a method follows its module, and refers back to it.
  const nextLength = prefix.startsWith('_R') ? /^(?:I?NtB[A-Za-z\d]*_)?([1-9]\d*)_?/ : /^L?(\d+)/;
  const parts: string[] = [];
  for (let rest = symbol.slice(prefix.length), match; (match = nextLength.exec(rest)) !== null;) {
    const end = match[0].length + Number(match[1]);
    parts.push(unescapeRust(rest.slice(match[0].length, end)));
    rest = /^_ZL?$/.test(prefix) ? '' : rest.slice(end);
  }
  return parts.filter((part) => !/^(?:h[\da-f]{16}|_GLOBAL__N_1)$/.test(part)).join('::');
}
