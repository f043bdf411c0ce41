/** The programs of Maelstrom's nodes. */

import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** The command line for what is neither a script nor machine code: WebAssembly, a file of Go, or the folder of a package of Go. */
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
