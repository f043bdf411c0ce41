/** For traces: the lines of a Python program that have led to a system call. */

import { readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { SourceLine } from '../../../cluster/cluster.ts';
import { attempt } from '../../../core/errors.ts';
import { pathOfDirectory } from '../../os/fs/lookup.ts';
import type { Thread } from '../kernel.ts';
import { pythonStack, type PythonFrame } from './stack.ts';

export const packageFolder = /^.*\/(?:site|dist)-packages\//;
export const standardLibrary = /\/lib(?:64)?\/python3\.\d+\//;
/** Drivers and mappers, whose lines are the same for every request. */
const plumbing =
  /-packages\/(?:psycopg\w*|asyncpg|pg8000|pymysql|MySQLdb|redis|pymongo|sqlalchemy|sqlmodel|peewee|django\/(?:db|utils)|urllib3|requests|httpx|httpcore)\b/;
const linesMax = 3;
const codeMax = 200;

/** The project's own frames. A view that a package provides has none, and then that package's frames count. */
function relevant(stack: readonly PythonFrame[]): readonly PythonFrame[] {
  const files = stack.filter(({ path }) => path.endsWith('.py'));
  const own = files.filter(({ path }) => !packageFolder.test(path) && !standardLibrary.test(path));
  return own.length > 0 ? own : files.filter(({ path }) => packageFolder.test(path) && !plumbing.test(path));
}

/** Empty for other programs. Paths are relative to `directory`, or begin with their package. */
export function pythonLines(thread: Thread, directory: string): readonly SourceLine[] {
  const { realFiles } = thread.kernel.owner.world;
  const lineOf = (frame: PythonFrame): SourceLine => {
    const path = realFiles.realPath(resolve(pathOfDirectory(thread.process.directory), frame.path));
    const line = frame.line();
    const name = packageFolder.test(path) ? path.replace(packageFolder, '') : relative(directory, path);
    const code = attempt(() => readFileSync(realFiles.contentOf(path), 'utf8'), '').split('\n')[line - 1] ?? '';
    return { at: `${name}:${line}`, code: code.trim().slice(0, codeMax) };
  };
  return attempt(() => relevant(pythonStack(thread)).slice(0, linesMax).map(lineOf), []);
}
