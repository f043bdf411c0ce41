/** Maps a stack to the user's source lines, leaving out the frames of packages, Node's internals and Clew. */

import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SourceLine } from '../../../cluster/cluster.ts';
import { attempt } from '../../../core/errors.ts';
import { packageRoot } from '../../../core/package.ts';
import { unguarded } from '../../os/isolation/fence.ts';
import { installedAs } from '../../../cluster/nodejs/packages.ts';
import { onceEach } from '../../../core/memoize.ts';
import { codeNamed, type CodeFile } from './files.ts';
import { programFrames, type HeldStack } from '../../os/stacks.ts';

const codeMax = 200;
const own = new RegExp(`^(?:src|dist|systems)\\${sep}`);
const packages = `${sep}node_modules${sep}`;
const isTheirs = (path: string): boolean => !path.endsWith('.start.mjs') && !own.test(relative(packageRoot, path));

interface Place {
  readonly path: string;
  readonly line: number;
  readonly text: string;
}

/** The source map of a compiled file, if the file names one and it can be read. */
interface Compiled {
  readonly map: SourceMap;
  readonly folder: string;
}
const compiledFrom = onceEach((code: CodeFile): Compiled | null => {
  const [, name] = /\n\/\/# sourceMappingURL=(\S+)\s*$/.exec(code.source) ?? [];
  const read = (): Compiled | null => {
    if (name === undefined) return null;
    const [, inline] = /^data:[^,]*;base64,(.*)$/.exec(name) ?? [];
    const path = resolve(dirname(code.path), name);
    const text =
      inline === undefined ? unguarded(() => readFileSync(path, 'utf8')) : Buffer.from(inline, 'base64').toString();
    return { map: new SourceMap(JSON.parse(text) as SourceMapPayload), folder: dirname(path) };
  };
  return attempt(read, null);
});

function writtenAt(code: CodeFile, line: number, column: number): Place {
  const plain = (): Place => ({ path: code.path, line, text: code.source.split('\n')[line - 1] ?? '' });
  const from = compiledFrom(code);
  if (from === null) return plain();
  const found = from.map.findOrigin(line, column);
  if (!('fileName' in found)) return plain();
  const { fileName, lineNumber } = found;
  const path = fileName.startsWith('file:') ? fileURLToPath(fileName) : resolve(from.folder, fileName);
  const { sources, sourcesContent } = from.map.payload;
  const text =
    attempt(() => sourcesContent[sources.indexOf(fileName)], undefined) ??
    attempt(() => unguarded(() => readFileSync(path, 'utf8')), '');
  return { path, line: lineNumber, text: text.split('\n')[lineNumber - 1] ?? '' };
}

/**
 * The innermost installed package on the stack. Clew's own servers never count as a package, wherever Clew is
 * installed.
 */
export function libraryOn(stack: HeldStack): string | null {
  for (const frame of programFrames(stack)) {
    const code = codeNamed(frame.getFileName() ?? '');
    const name = code === undefined || !isTheirs(code.path) ? null : installedAs(code.path);
    if (name !== null) return name;
  }
  return null;
}

/** Paths are relative to `directory`. The innermost frame comes first. */
export function sourceLines(directory: string): (stack: HeldStack) => readonly SourceLine[] {
  const known = new Map<string, SourceLine | null>();
  const lineOf = (frame: NodeJS.CallSite): SourceLine | null => {
    const name = frame.getFileName() ?? '';
    const code = codeNamed(name);
    // Check this first: V8 has to search for a frame's line number, and most frames belong to packages.
    if (code === undefined || code.path.includes(packages)) return null;
    const [line, column] = [frame.getLineNumber(), frame.getColumnNumber()];
    if (line === null || column === null) return null;
    return known.getOrInsertComputed(`${name}:${line}:${column}`, () => {
      if (!isTheirs(code.path)) return null;
      const { path, line: written, text } = writtenAt(code, ...code.before(line, column));
      return { at: `${relative(directory, path)}:${written}`, code: text.trim().slice(0, codeMax) };
    });
  };
  return (stack) => {
    const lines = programFrames(stack).flatMap((frame) => lineOf(frame) ?? []);
    return lines.filter(({ at }, i) => at !== lines[i - 1]?.at);
  };
}
