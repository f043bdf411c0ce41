/** Reads the option `sql` of a needed database: SQL, a file, or a folder of migrations. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

/** The part that undoes a migration of goose, dbmate, sql-migrate or node-pg-migrate. */
const downPart = /^--\s*(?:\+goose down|migrate:down|\+migrate down|down migration)\b[^]*/im;
const isDown = (name: string): boolean => /(?:^|[./_-])(?:down|undo)\.sql$/i.test(name);

export function scriptsOf(sql: string, directory: string): readonly (readonly [name: string, text: string])[] {
  const path = resolve(directory, sql);
  const isPath = sql.length < 1000 && !sql.includes('\n') && existsSync(path);
  if (!isPath && /\s/.test(sql) && !sql.endsWith('.sql')) return [['sql', sql]];
  if (!isPath) throw new Error(`there is no file or folder ${path}`);
  const files = statSync(path).isDirectory()
    ? readdirSync(path, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.sql') && !isDown(name))
        .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
        .map((name) => join(path, name))
    : [path];
  if (files.length === 0) throw new Error(`${path} has no .sql file`);
  return files.map((file) => [relative(directory, file), readFileSync(file, 'utf8').replace(downPart, '')]);
}
