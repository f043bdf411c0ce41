/** Reads the tsconfig.json that applies to a file, and resolves imports as TypeScript does. */

import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  createFilesMatcher,
  createPathsMatcher,
  getTsconfig,
  parseTsconfig,
  type Cache,
  type TsConfigJsonResolved,
  type TsConfigResult,
} from 'get-tsconfig';

export type CompilerOptions = NonNullable<TsConfigJsonResolved['compilerOptions']>;

export interface Tsconfig {
  readonly path: string;
  readonly options: CompilerOptions;
  /** The paths that `paths` and `baseUrl` give for an import, without extensions. */
  readonly placesOf: (name: string) => readonly string[];
}

const files: Cache = new Map();
const byFolder = new Map<string, Tsconfig | null>();

/** Null if there is none above the file, or if the file is in an installed package. */
export function tsconfigOf(path: string): Tsconfig | null {
  const folder = dirname(path);
  const known = byFolder.get(folder);
  if (known !== undefined) return known;
  const found = isInstalled(path) ? null : getTsconfig(path, 'tsconfig.json', files);
  const config = found === null ? null : configFor(path, found);
  const made =
    config === null
      ? null
      : {
          path: config.path,
          options: config.config.compilerOptions ?? {},
          placesOf: createPathsMatcher(config) ?? (() => []),
        };
  byFolder.set(folder, made);
  return made;
}

/** A tsconfig.json may have no files of its own, only references to others. */
function configFor(path: string, found: TsConfigResult): TsConfigResult {
  const { files: named, references = [] } = found.config;
  if (named?.length !== 0) return found;
  const others = references.map((reference) => {
    const place = resolve(dirname(found.path), reference.path);
    const file = place.endsWith('.json') ? place : resolve(place, 'tsconfig.json');
    return { path: file, config: parseTsconfig(file, files) };
  });
  return others.find((other) => createFilesMatcher(other)(path) !== undefined) ?? found;
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** TypeScript resolves `./a.js` and `./a` to `./a.ts`, too. `path` is what the file `from` imports. */
export function typedFile(path: string, from: string, exists = isFile): string | null {
  // A JavaScript file may also import it, if a tool compiles the project.
  if (isInstalled(from)) return null;
  const typed = path.replace(/\.([mc]?)jsx?$/, '.$1ts');
  const all =
    typed === path
      ? [`${path}.ts`, `${path}.tsx`, `${path}.js`, join(path, 'index.ts'), join(path, 'index.js')]
      : [typed, `${typed}x`];
  return all.find(exists) ?? null;
}

/** The file that an import means by `paths` and `baseUrl`; null if there is none. */
export function mappedFile(name: string, from: string): string | null {
  if (name.startsWith('.') || !isTyped(from)) return null;
  for (const place of tsconfigOf(from)?.placesOf(name) ?? []) {
    const found = isFile(place) ? place : typedFile(place, from);
    if (found !== null) return found;
  }
  return null;
}

const isInstalled = (path: string): boolean => /[\\/]node_modules[\\/]/.test(path);
export const isTyped = (path: string): boolean => /\.[mc]?tsx?$/.test(path);
