/**
 * Patches Go's standard library and a few other packages for simulator builds, with `go build -overlay`. None of the
 * user's files is touched. The files in `overlay/<import path>/` are added to that package. A function in them replaces
 * the package's own, which is kept as `usual_<name>`; a constant that the package already has is left out. So the same
 * files fit several Go versions.
 */

import { hash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { packageRoot } from '../../core/package.ts';
import { replaceFileSync } from '../../core/replace-file.ts';
import type { GoPackage, GoSettings } from './tool.ts';

const added = join(packageRoot, 'src/cluster/go/overlay');

/** A change to any of these invalidates every cached build. */
export const overlayFiles = (): readonly string[] => globSync(join(added, '**/*.go')).toSorted();

/**
 * Go's `net` for WebAssembly is an in-memory fake. These files of it are dropped, and the Unix ones are added where the
 * version has them.
 */
const dropped = /^(?:net_fake|fd_fake|fd_wasip1|file_wasip1|sockopt_fake|tcpsockopt_stub)\.go$/;
const ofUnix: Readonly<Record<string, RegExp>> = {
  net: /^(?:fd_posix|fd_unix|file_posix|file_unix|sock_posix|sockopt_posix|tcpsockopt_posix|tcpsockopt_unix)\.go$/,
  'internal/poll': /^sockopt(?:_unix)?\.go$/,
};

/** By package: a file, a pattern in it, and its replacement. */
type Edits = Readonly<Record<string, readonly (readonly [string, RegExp, string])[]>>;

const edits: Edits = {
  runtime: [
    ['proc.go', /pp\.runq\[t%uint32\(len\(pp\.runq\)\)\]\.set\(gp\)/g, 'clewEnqueue(pp, h, t, gp)'],
    ['proc.go', /(?<=^func Gosched\(\) \{\r?\n\t)checkTimeouts/m, 'clewYield'],
  ],
  'os/signal': [['signal.go', /(?<=^\t)signalWaitUntilIdle\(\)/m, '']],
};

/** Only builds with stalls have the files of this name, and these further edits. */
const stallsFile = 'clew_stalls.go';
const stallFirst = '$& if clewStalling != 0 { clewPoint(sys.GetCallerPC()) };';
const stallEdits: Edits = {
  runtime: [
    ['proc.go', /(?<=^\t)clewYield/m, 'clewYieldToStalled'],
    ['chan.go', /^func (?:chansend1|chanrecv[12]|closechan|selectnbsend|selectnbrecv)\(.*\{/gm, stallFirst],
    ['select.go', /^func selectgo\(.*\{/m, stallFirst],
    ['atomic_pointer.go', /^import \(/m, '$& "internal/runtime/sys";'],
    ['atomic_pointer.go', /^func sync_atomic_(?:Store|Swap|CompareAndSwap)Pointer\(.*\{/gm, stallFirst],
  ],
  'sync/atomic': [
    [
      'asm.s',
      /(?<=^TEXT ·)(?:(?:Load|Store|Add|Swap|CompareAndSwap)(?:Int|Uint)(?:32|64)|LoadPointer)(?=\()/gm,
      'usual_$&',
    ],
  ],
};

const read = (path: string): string => readFileSync(path, 'utf8');

/**
 * The name and text with which Go builds a file of another operating system. Stack traces keep its own name: `-trimpath`
 * shortens the absolute path, whereas Go 1.27 resolves a relative one in the folder of the overlay's files.
 */
function unconstrained(folder: string, name: string): readonly [string, string] {
  const text = read(join(folder, name)).replaceAll(/^\/\/(?:go:build| *\+build) .*/gm, '');
  // A name that ends in _linux.go is a build constraint, too.
  return [name.replace(/^[^.]*/, '$&_clew'), `//line ${join(folder, name)}:1\n${text}`];
}

const addedTo = (path: string, stalls: boolean): readonly string[] =>
  existsSync(join(added, path))
    ? readdirSync(join(added, path)).filter((name) => name.endsWith('.go') && (stalls || name !== stallsFile))
    : [];

const isPatched = ({ ImportPath: path, unixFiles }: GoPackage, stalls: boolean): boolean =>
  addedTo(path, stalls).length > 0 || path in ofUnix || unixFiles !== undefined;

/** The new text of each changed file, by name; null for a dropped file. Line numbers are preserved. */
function changesOf(one: GoPackage, folder: string, stalls: boolean) {
  const { ImportPath: path, GoFiles = [], IgnoredGoFiles = [], unixFiles } = one;
  const changes = new Map<string, string | null>();
  const texts = new Map(GoFiles.map((name) => [name, read(join(folder, name))]));
  const change = (name: string, text: string): void => {
    if (texts.get(name) !== text) changes.set(name, text);
    texts.set(name, text);
  };
  const isDropped = (name: string): boolean =>
    unixFiles === undefined ? path === 'net' && dropped.test(name) : !unixFiles.includes(name);
  for (const name of GoFiles.filter(isDropped)) {
    texts.delete(name);
    changes.set(name, null);
  }
  for (const name of unixFiles ?? []) if (!GoFiles.includes(name)) change(...unconstrained(folder, name));
  for (const name of IgnoredGoFiles.filter((one) => ofUnix[path]?.test(one)))
    change(name, read(join(folder, name)).replace(/^\/\/go:build .*/m, '//go:build wasip1'));
  for (const [name, before, after] of [...(edits[path] ?? []), ...((stalls ? stallEdits[path] : []) ?? [])]) {
    const text = texts.get(name) ?? (name.endsWith('.s') ? read(join(folder, name)) : '');
    if (text.search(before) < 0)
      throw new UsageError(`this version of Go can't be simulated: ${path}/${name} has changed`);
    change(name, text.replace(before, after));
  }
  for (const file of addedTo(path, stalls)) {
    const text = read(join(added, path, file));
    for (const [, receiver, name = ''] of text.matchAll(/^func (?:\(\w+ \*(\w+)\) )?(\w+)\(/gm)) {
      const start = receiver === undefined ? '' : `\\(\\w+ \\*${receiver}\\) `;
      const declared = new RegExp(`(?<=^func ${start})${name}(?=\\()`, 'm');
      for (const [other, theirs] of texts) change(other, theirs.replace(declared, `usual_${name}`));
    }
    const has = (name: string): boolean => {
      const declared = new RegExp(`^(?:\\t|const |var )${name}\\b[\\w ]*=`, 'm');
      return [...texts.values()].some((theirs) => declared.test(theirs));
    };
    changes.set(
      file,
      text.replaceAll(/^const \([^)]*^\)/gm, (block) =>
        block.replaceAll(/^\t(\w+) +=.*/gm, (line, name: string) => (has(name) ? '' : line)),
      ),
    );
  }
  return changes;
}

/** Creates a symbolic link to a folder, because Go refuses overlays for paths in its module cache. */
export function linkTo(folder: string, cache: string): string {
  const link = join(cache, 'links', hash('sha256', folder).slice(0, 16));
  mkdirSync(dirname(link), { recursive: true });
  try {
    symlinkSync(folder, link, 'junction');
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'EEXIST') throw thrown;
  }
  return link;
}

export const isBelow = (path: string, folder: string): boolean => path.startsWith(folder + sep);

/** Writes the overlay for a program's packages into `cache`, and returns the path of the file for `-overlay`. */
export function writeOverlay(
  packages: readonly GoPackage[],
  { GOMODCACHE, GOMOD, GOWORK }: GoSettings,
  cache: string,
  stalls: boolean,
): string {
  const keep = (name: string, text: string): string => {
    const path = join(cache, 'files', `${hash('sha256', text).slice(0, 16)}-${name}`);
    mkdirSync(dirname(path), { recursive: true });
    replaceFileSync(path, text);
    return path;
  };
  const files: Record<string, string> = {};
  const moved = new Set<string>();
  for (const one of packages) {
    if (!isPatched(one, stalls)) continue;
    let { Dir: folder = '' } = one;
    if (one.Module?.Dir !== undefined && isBelow(folder, GOMODCACHE)) {
      const { Path, Version = '', Dir, GoMod = '' } = one.Module;
      const link = linkTo(Dir, cache);
      folder = link + folder.slice(Dir.length);
      moved.add(`replace ${Path} ${Version} => ${JSON.stringify(link)}\n`);
      // Old modules have no go.mod of their own.
      files[join(link, 'go.mod')] = GoMod;
    }
    for (const [name, text] of changesOf(one, folder, stalls))
      files[join(folder, name)] = text === null ? '' : keep(name, text);
  }
  const project = GOWORK === '' || GOWORK === 'off' ? GOMOD : GOWORK;
  if (moved.size > 0) files[project] = keep(basename(project), `${read(project)}\n${[...moved].join('')}`);
  return keep('overlay.json', JSON.stringify({ Replace: files }));
}
