/**
 * Inserts probes into a library's sources. A probe makes one `access` call in the life of a process, and that call is no
 * site. Its code is inline, since a function of its own would be a site, and would count as coverage.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import type { Patch } from '../known-bugs/registries.ts';
import { probeId, probePathPrefix, type CanaryCase, type Insertion, type Location, type Probe } from './canary.ts';

interface Edit extends Insertion {
  /** For Go: the code goes to the beginning of the function around the line. */
  readonly isAtEntry?: boolean;
  /** For Go: a variable that the code needs. */
  readonly flag?: string;
}

function parseLocation(at: Location) {
  const [, file, line, anchor] = /^(\S+):(\d+) (.+)$/.exec(at) ?? [];
  if (file === undefined || anchor === undefined) throw new Error(`"${at}" must have the form FILE:LINE ANCHOR`);
  return { file, index: Number(line) - 1, anchor };
}

function probeEdit(id: string, { at, when = 'true' }: Probe, index = 0): Edit {
  const path = probePathPrefix + id;
  switch (extname(parseLocation(at).file)) {
    case '.go': {
      const flag = `canary_${id.replaceAll(/\W/g, '_')}${index === 0 ? '' : `_at${index}`}`;
      const pointer = `uintptr(canaryUnsafe.Pointer(canaryUnsafe.StringData("${path}\\x00")))`;
      const access = `canarySyscall.RawSyscall(canarySyscall.SYS_ACCESS, ${pointer}, 0, 0)`;
      return { at, flag, code: `if !${flag} && (${when}) { ${flag} = true; ${access} };` };
    }
    case '.java':
      return {
        at,
        code: `if ((${when}) && System.setProperty("${path}", "") == null) new java.io.File("${path}").canRead();`,
      };
    case '.rs': {
      const declarations =
        'static mut IS_HIT: bool = false; extern "C" { fn access(path: *const u8, mode: i32) -> i32; }';
      return {
        at,
        code: `if ${when} { ${declarations} unsafe { if !IS_HIT { IS_HIT = true; access("${path}\\0".as_ptr(), 0); } } }`,
      };
    }
    default:
      throw new Error(`${at}: probes exist only for Go, Java and Rust`);
  }
}

const editsOf = ({ fixes, bugs, insertions = [] }: CanaryCase): readonly Edit[] => [
  ...insertions,
  ...[...fixes, ...bugs].flatMap((canary) => [
    { ...probeEdit(probeId(canary, 'reached'), canary.reached ?? { at: canary.at }), isAtEntry: !canary.reached },
    ...[canary, ...(canary.alternatives ?? [])].map((probe, index) =>
      probeEdit(probeId(canary, 'triggered'), probe, index),
    ),
  ]),
];

function indexOf({ at, isAtEntry }: Edit, lines: readonly string[]): number {
  const { index, anchor } = parseLocation(at);
  if (lines[index]?.includes(anchor) !== true) throw new Error(`${at}: that line does not have this anchor`);
  if (isAtEntry !== true) return index;
  const header = lines.slice(0, index).findLastIndex((line) => line.startsWith('func '));
  if (header < 0) throw new Error(`${at}: a canary outside a function of Go needs "reached"`);
  return lines.findIndex((line, other) => other >= header && line.endsWith('{')) + 1;
}

function applyEdits(source: string, edits: readonly Edit[]): string {
  const lines = source.split('\n');
  const byLine = Map.groupBy(edits, (edit) => indexOf(edit, lines));
  const text = lines
    .map((line, index) => [...(byLine.get(index) ?? []).map(({ code }) => code), line].join(' '))
    .join('\n');
  const flags = edits.flatMap(({ flag }) => flag ?? []);
  if (flags.length === 0) return text;
  const imports = 'import (canarySyscall "syscall"; canaryUnsafe "unsafe")';
  return `${text.replace(/^package \w+/m, `$&; ${imports}`)}\nvar ${flags.join(', ')} bool\n`;
}

/** Applying it throws if an anchor is missing. */
export function patchOf(one: CanaryCase): Patch {
  const edits = editsOf(one);
  return {
    id: JSON.stringify(edits),
    async apply(folder) {
      const byPath = Map.groupBy(edits, ({ at }) => join(folder, parseLocation(at).file));
      for (const [path, ofFile] of byPath) await writeFile(path, applyEdits(await readFile(path, 'utf8'), ofFile));
      return [...byPath.keys()];
    },
  };
}
