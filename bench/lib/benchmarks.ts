import { globSync } from 'node:fs';
import { resolve } from 'node:path';

const folder = resolve(import.meta.dirname, '..');

/** The main file of each benchmark, by its name. */
export const benchmarks = new Map(
  globSync(['*.ts', '*/run.ts'], { cwd: folder }).map((path) => [
    path.replace(/([\\/]run)?\.ts$/, ''),
    resolve(folder, path),
  ]),
);
