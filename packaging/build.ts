/**
 * `npm run build`: writes `dist`, which the package has in place of the sources. It checks no types, `npm run typecheck` does: npm builds
 * for every install from git, while a user waits.
 */

import { glob, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { stripTypeScriptTypes } from 'node:module';
import { dirname, join, posix, sep } from 'node:path';
import { parse, tokTypes, type Token } from 'acorn';
import { packageRoot } from '../src/core/package.ts';
import { bundleCheck } from './check-bundle.ts';
import { writeDeclarations } from './declarations.ts';
import { bundleLibraries, bundleOf } from './libraries.ts';

const dist = join(packageRoot, 'dist');

async function write(path: string, text: string): Promise<void> {
  await mkdir(dirname(join(dist, path)), { recursive: true });
  await writeFile(join(dist, path), text);
}

/** The tokens of a module that name other modules. A text that looks like an import, as in a script that Clew writes, is none. */
function specifiersOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  parse(text, { ecmaVersion: 'latest', sourceType: 'module', onToken: tokens });
  const word = (i: number): string => text.slice(tokens[i]?.start ?? 0, tokens[i]?.end ?? 0);
  // `import(…)`, `require(…)`, and `createRequire(import.meta.url)(…)`.
  const isLoading = (i: number): boolean => ['import', 'require'].includes(word(i)) || word(i - 7) === 'createRequire';
  return tokens.filter(
    ({ type }, i) =>
      type === tokTypes.string &&
      (['from', 'import'].includes(word(i - 1)) || (word(i - 1) === '(' && isLoading(i - 2))),
  );
}

/** The specifier by which the built module at `path` imports what its source calls `specifier`. */
function built(specifier: string, path: string): string {
  if (specifier.startsWith('.')) return specifier.replace(/\.ts$/, '.js');
  const bundle = bundleOf(specifier);
  return bundle === null ? specifier : posix.relative(posix.dirname(path), bundle);
}

/** Types become blanks, as when Node runs a checkout: the lines of a user's stack trace are those of the source. */
async function buildModules(): Promise<void> {
  const patterns = ['{src,systems,nemesis,checkers,reports}/**/*.ts', 'src/core/require-node.mjs'];
  for await (const found of glob(patterns, { cwd: packageRoot })) {
    const path = found.replaceAll(sep, '/');
    let text = stripTypeScriptTypes(await readFile(join(packageRoot, path), 'utf8'));
    for (const { start, end } of specifiersOf(text).toReversed()) {
      text = `${text.slice(0, start + 1)}${built(text.slice(start + 1, end - 1), path)}${text.slice(end - 1)}`;
    }
    await write(path.replace(/\.ts$/, '.js'), text);
  }
}

await rm(dist, { recursive: true, force: true });
await Promise.all([bundleLibraries(dist), buildModules()]);
await bundleCheck(dist);
writeDeclarations();
