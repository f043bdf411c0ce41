/** Finds the files that a program of this machine needs in order to start in an image, or on another machine. */

import { realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute, resolve } from 'node:path';

import { execa } from 'execa';

/**
 * The shared libraries of a program and its dynamic loader. Each key is what the program asks for: the name of a
 * library, or an absolute path. Each value is the file that it gets on this machine. Empty for a static program.
 */
export async function sharedLibrariesOf(program: string): Promise<Map<string, string>> {
  // `ldd` takes $ORIGIN from the path that it is given, and the kernel from the real one.
  const ran = await execa('ldd', [await realpath(program)], { env: { LC_ALL: 'C' }, reject: false });
  if (ran.failed && !isStatic.test(ran.stdout + ran.stderr))
    throw new Error(`ldd ${program}: ${ran.stderr.trim() || ran.originalMessage}`);
  return parseLdd(ran.stdout);
}

const isStatic = /not a dynamic executable|statically linked|Not a valid dynamic program/;

/** `ldd` prints `name => path (address)`, or `path (address)`. A path on the left is opened as it is. */
export function parseLdd(text: string): Map<string, string> {
  const lines = text.matchAll(/^\s*(.+?)(?: => (.+))? \(0x[0-9a-f]+\)$/gm);
  return new Map(
    lines.flatMap(([, name = '', found]) => {
      const file = isAbsolute(name) ? name : found;
      return file === undefined ? [] : [[name, file] as const];
    }),
  );
}

/**
 * Where those files belong in an empty root, as a map from the path there to the file here. This machine may find a
 * library through `ld.so.cache`, `LD_LIBRARY_PATH` or a path relative to the program, and an image has none of them. So
 * all libraries go into the folder in which the loader is installed, which it always searches.
 */
export async function librariesInRoot(program: string): Promise<Map<string, string>> {
  const libraries = await sharedLibrariesOf(program);
  const loader = libraries.keys().find((name) => isAbsolute(name) && /^ld(?:64)?[-.]/.test(basename(name)));
  const folder = loader === undefined ? '/lib' : dirname(await realpath(loader));
  return new Map(libraries.entries().map(([name, file]) => [resolve(folder, name), file]));
}

/** The C library works only with its own loader, so another machine has to use the one that it has. */
export const isPartOfLibc = (name: string): boolean =>
  isAbsolute(name) || /^(?:ld-|lib(?:c|m|dl|rt|pthread|resolv|util)\.)/.test(name);
