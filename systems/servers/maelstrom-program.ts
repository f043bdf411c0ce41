/** The programs of Maelstrom's nodes. */

import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

/** The nearest folder with a package.json, from the working directory upwards; without one, the working directory. */
export function projectRoot(): string {
  for (let folder = process.cwd(); ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder;
    if (dirname(folder) === folder) return process.cwd();
  }
}

/** How a run stores the path of its program: from the project's root if it lies inside, so that another checkout finds it. */
export function storedPath(path: string): string {
  const inside = relative(projectRoot(), path);
  return inside === '' || inside.startsWith('..') || isAbsolute(inside) ? resolve(path) : inside.replaceAll(sep, '/');
}

/** The absolute path of the setting `bin`. A path that begins with `./` or `../`, or is not in the project, starts at the working directory. */
export function locate(bin: string): string {
  const inProject = resolve(projectRoot(), bin);
  return /^\.\.?[\\/]/.test(bin) || !existsSync(inProject) ? resolve(bin) : inProject;
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/**
 * The command line for a program that is neither a script nor a binary: WebAssembly, a Go file, or a Go package's
 * folder.
 */
export function innerCommand(path: string): readonly string[] | null {
  if (path.endsWith('.wasm')) return [path];
  if (path.endsWith('.go')) return ['go', 'run', '-C', dirname(path), basename(path)];
  return isFolder(path) ? ['go', 'run', '-C', path, '.'] : null;
}

/** Why the program can't run in the simulator, or in real time; null if it can. */
export function whyNotRun(path: string, isSimulated: boolean): string | null {
  if (!existsSync(path)) return `there is no program ${path}`;
  if (isFolder(path))
    return readdirSync(path).some((name) => name.endsWith('.go'))
      ? null
      : `${path} is a folder, and no package of Go: --bin names a program`;
  if (!isSimulated) return path.endsWith('.wasm') ? `${path} runs in the simulator only: add --seeds 1..100` : null;
  if (innerCommand(path) !== null || isScript(path)) return null;
  const how = readFileSync(path).includes('\xff Go buildinf:', 0, 'latin1')
    ? 'give --bin the folder of its source, or build it by "GOOS=wasip1 GOARCH=wasm go build -o node.wasm"'
    : 'build it for wasip1 if it is in Rust or C, or leave out --seeds for a run in real time';
  return `--seeds simulates scripts for Node.js, Go and WebAssembly, and ${path} is none: ${how}`;
}

/** Whether the file is a script for Node.js, by its name or its first line. */
export function isScript(file: string): boolean {
  if (/\.[cm]?[jt]s$/.test(file)) return true;
  const start = Buffer.alloc(100);
  const fd = openSync(file, 'r');
  readSync(fd, start);
  closeSync(fd);
  return /^#!.*\bnode\b/.test(start.toString('latin1').split('\n')[0] ?? '');
}
