/** Compares the exported types with those of each release: users may still pass what they passed, and get what they got. */

import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { readTable, released, runTsc } from './project.ts';

/** The folders of declarations, oldest first: `types` is of 0.1.0, then `types-0.2.0` and so on. */
const releases = globSync('data/types*.tar.gz', { cwd: released })
  .map((path) => basename(path, '.tar.gz'))
  .toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));

/** A class with private fields, or a unique symbol, equals only itself. Without those, equal texts are equal types. */
function copyAsStructural(from: string, to: string): void {
  for (const name of globSync('**/*.d.ts', { cwd: from })) {
    const text = readFileSync(join(from, name), 'utf8')
      .replaceAll(/^\s*#private;\n/gm, '')
      .replaceAll(/^(\s*)protected /gm, '$1')
      .replaceAll('unique symbol', "{ readonly symbol: 'clew' }");
    mkdirSync(dirname(join(to, name)), { recursive: true });
    writeFileSync(join(to, name), text);
  }
}

const moduleOf = (entry: string): string => (entry === '.' ? 'index' : basename(entry));

/** The compiler can't compare two copies of the conditional types of these functions until it gets type arguments. */
const typeArguments = [
  { name: 'defineSystem', since: 'types-0.3.0', text: "<{ book(seat: string): string; left(): number }, 'show'>" },
  {
    name: 'defineWorkload',
    since: 'types-0.11.0',
    text: "<{ put: New_workload.TypedOperation<number, string> }, { size: number }, number, 'register', true>",
  },
  { name: 'filter', since: 'types-0.11.0', text: '<{ put: unknown }>' },
];

/** A line that compiles if a row of types.tsv is compatible with the release at this index. */
function comparison([entry = '', name = '', kind, arity]: readonly string[], release: number): string {
  const before = `Old${release}_${moduleOf(entry)}.${name}`;
  const now = `New_${moduleOf(entry)}.${name}`;
  const assignable = (from: string, to: string): string => `{ const _ = (value: ${from}): ${to} => value; }`;
  if (kind === 'value') {
    const given = typeArguments.find((one) => one.name === name && release >= releases.indexOf(one.since))?.text ?? '';
    return assignable(`typeof ${now}${given}`, `typeof ${before}${given}`);
  }
  const any = Number(arity) > 0 ? `<${Array(Number(arity)).fill('any').join()}>` : '';
  if (kind === 'name') return `{ type _ = ${now}${any}; }`;
  const asOutput = kind === 'given' ? '' : assignable(now + any, before + any);
  const asInput = kind === 'read' ? '' : assignable(before + any, now + any);
  return `${asOutput} ${asInput}`;
}

function importsOf(entry: string, folder: string, installed: string): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, { readonly types?: string }>>;
  };
  const types = exports[entry]?.types;
  if (types === undefined) throw new Error(`the package no longer exports ${entry}`);
  const name = moduleOf(entry);
  const earlier = releases.flatMap((release, i) =>
    existsSync(join(folder, release, `src/public/${name}.d.ts`))
      ? `import type * as Old${i}_${name} from './${release}/src/public/${name}.ts';`
      : [],
  );
  return [...earlier, `import type * as New_${name} from './new/${types.replace(/\.d\.ts$/, '.ts')}';`];
}

/** Compiles all comparisons. In the compiler's `errors`, the name of the type replaces each line number. */
export async function compareTypes(project: string) {
  // A hidden folder is outside the project's own tsconfig.json.
  const folder = join(project, '.types');
  const installed = join(project, 'node_modules/clew');
  copyAsStructural(installed, join(folder, 'new'));
  for (const release of releases) {
    await execa('tar', ['-xzf', join(released, `data/${release}.tar.gz`), '-C', folder]);
    copyAsStructural(join(folder, release), join(folder, release));
  }

  const rows = readTable('types.tsv');
  const checks = rows.flatMap((row) => {
    const [entry = '', name = '', , , since] = row;
    const first = since === undefined ? 0 : releases.indexOf(`types-${since}`);
    if (first < 0) throw new Error(`${name} is of release ${String(since)}, whose types are not in data/`);
    return releases
      .map((release, i) => ({
        title: `${name} of clew${entry.slice(1)}, against ${release}`,
        code: comparison(row, i),
      }))
      .slice(first);
  });
  const imports = [...new Set(rows.map(([entry = '']) => entry))].flatMap((entry) =>
    importsOf(entry, folder, installed),
  );
  writeFileSync(join(folder, 'compare.ts'), [...checks.map(({ code }) => code), ...imports].join('\n'));
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ extends: '../tsconfig.json', files: ['compare.ts'] }));
  const { all, exitCode } = await runTsc(project, folder);
  rmSync(folder, { recursive: true });
  const errors = all.replaceAll(
    /^\S*compare\.ts\((\d+),\d+\)/gm,
    (place, line) => checks[Number(line) - 1]?.title ?? place,
  );
  return { comparisons: checks.length, errors, exitCode };
}
