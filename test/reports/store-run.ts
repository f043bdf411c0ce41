/** `node test/reports/store-run.ts DIRECTORY NAME` adds a run to the stored runs, without its pages. */

import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { storedRunsFolder, storedRunSuffix } from './stored-runs.ts';

const [directory, name] = process.argv.slice(2);
if (directory === undefined || name === undefined) throw new Error('expected the directory of a run, and a name');
// The command that repeats a run has its absolute path.
const withRelativePaths = (text: string): string => text.replaceAll(`${process.cwd()}/`, '');
const files = globSync('**/*.{json,jsonl}', { cwd: directory })
  .sort()
  .map((file) => [file, withRelativePaths(readFileSync(join(directory, file), 'utf8'))] as const);
const packed = gzipSync(JSON.stringify(Object.fromEntries(files)), { level: 9 });
writeFileSync(join(storedRunsFolder, `${name}${storedRunSuffix}`), packed);
