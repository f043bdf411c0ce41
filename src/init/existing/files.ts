/** Lists and reads the files of a user's project. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, messageOf, UsageError } from '../../core/errors.ts';
import { fieldsOf, type Fields, type Json } from '../../core/json.ts';

const skipped = /^(?:\.|(?:venv|site-packages|node_modules|vendor|target|store|coverage)$)/;
const depthMax = 4;

/** The files down to a depth of four folders, the shallow ones first, with `/` on every platform. */
export function filesIn(directory: string): readonly string[] {
  const files: string[] = [];
  const folders = [''];
  for (const folder of folders) {
    for (const entry of attempt(() => readdirSync(join(directory, folder), { withFileTypes: true }), [])) {
      if (entry.isFile()) files.push(folder + entry.name);
      else if (entry.isDirectory() && !skipped.test(entry.name) && folder.split('/').length <= depthMax)
        folders.push(`${folder}${entry.name}/`);
    }
  }
  return files;
}

export const namesIn = (directory: string): readonly string[] => attempt(() => readdirSync(directory), []);

/** Tests, examples and documentation often contain servers that are not the project's. */
export const isAuxiliary = (file: string): boolean =>
  /(?:^|\/)(?:_*(?:tests?|testdata|e2e|fixtures|examples?|docs?)_*\/|(?:conf)?tests?[_.])|[_.](?:test|spec)\./.test(
    file,
  );

/** Empty if the file is missing. Tools on Windows write byte order marks, and PowerShell's `>` writes UTF-16. */
export function readText(path: string): string {
  const bytes = attempt(() => readFileSync(path), Buffer.alloc(0));
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  return new TextDecoder(encoding).decode(bytes).replaceAll('\r\n', '\n');
}

/** Empty if the file is missing. Throws a UsageError if it is malformed. */
export function readFields(path: string, parse: (text: string) => unknown): Fields {
  const text = readText(path);
  try {
    return text === '' ? {} : fieldsOf(parse(text) as Json);
  } catch (thrown) {
    throw new UsageError(`cannot read ${path}: ${messageOf(thrown)}`);
  }
}

export const textOf = (value: Json | undefined): string => (typeof value === 'object' ? '' : String(value ?? ''));

export const textsOf = (fields: Json | undefined): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(fieldsOf(fields)).map(([name, value]) => [name, textOf(value)]));
