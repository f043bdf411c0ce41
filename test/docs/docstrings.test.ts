/** The reference is generated from docstrings (site/README.md), so each export and each field of a definition needs one. */

import { readFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { testOptions } from '../../src/runner/resolve/test-options.ts';

const { exports } = JSON.parse(readFileSync(`${packageRoot}package.json`, 'utf8')) as {
  readonly exports: Readonly<Record<string, string | { readonly 'clew-source': string }>>;
};
const entries = new Map<string, string>(
  Object.entries(exports).flatMap(([name, paths]) =>
    typeof paths === 'string' ? [] : [[`clew${name.slice(1)}`, resolve(packageRoot, paths['clew-source'])] as const],
  ),
);

/** Loading all that the entry points import would take several times as long. */
function isNeeded({ parent }: ts.StringLiteralLike, from: string): boolean {
  if (ts.isExportDeclaration(parent)) return true;
  const isType = ts.isImportDeclaration(parent) && /\btype\b/.test(parent.getText());
  const path = relative(packageRoot, from);
  return /^src.public/.test(path) || (isType && /^(systems|nemesis|src.definitions|src.history)/.test(path));
}

const options = { lib: ['lib.es5.d.ts'], types: [], strict: true };
const program = ts.createProgram([...entries.values()], options, {
  ...ts.createCompilerHost(options, true),
  resolveModuleNameLiterals: (names, from) =>
    names.map((name) => ({
      resolvedModule:
        name.text.startsWith('.') && isNeeded(name, from)
          ? { resolvedFileName: resolve(dirname(from), name.text), extension: ts.Extension.Ts }
          : undefined,
    })),
});
const checker = program.getTypeChecker();

function exportsOf(entry: string): ReadonlyMap<string, ts.Symbol> {
  const source = program.getSourceFile(entries.get(entry) ?? '');
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${entry} is no module`);
  const original = (one: ts.Symbol) => (one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one);
  return new Map(checker.getExportsOfModule(module).map((one) => [one.name, original(one)]));
}

const hasTag = (symbol: ts.Symbol, tag: string): boolean => symbol.getJsDocTags().some(({ name }) => name === tag);

function fieldsOf(entry: string, type: string): readonly ts.Symbol[] {
  const symbol = exportsOf(entry).get(type);
  if (symbol === undefined) throw new Error(`${entry} does not export ${type}`);
  const fields = checker.getDeclaredTypeOfSymbol(symbol).getProperties();
  return fields.filter((field) => !hasTag(field, 'internal'));
}

/** An export that `checking` wraps has the docstring of its implementation. */
function textOf(symbol: ts.Symbol): string {
  const own = symbol.getDocumentationComment(checker);
  const isWrapped = own.length === 0 && symbol.valueDeclaration?.getText().includes('= checking(') === true;
  const [signature] = isWrapped ? checker.getTypeOfSymbol(symbol).getCallSignatures() : [];
  return ts.displayPartsToString(signature?.getDocumentationComment(checker) ?? own);
}

/** The compiler also attaches the comment at the top of a file to the first declaration, across an empty line. */
const hasOnlyFileComment = ({ declarations = [] }: ts.Symbol): boolean =>
  declarations.some((one) => {
    const statement = ts.isVariableDeclaration(one) ? one.parent.parent : one;
    return statement.pos === 0 && statement.getFullText().slice(0, statement.getStart()).endsWith('\n\n');
  });

/** Each with the file to edit. */
const withoutSentence = (symbols: readonly ts.Symbol[]): readonly string[] =>
  symbols
    .filter((symbol) => !/\S\s+\S[^]*[.:]/.test(textOf(symbol)) || hasOnlyFileComment(symbol))
    .map(({ name, declarations = [] }) => {
      const files = declarations.map((one) => relative(packageRoot, one.getSourceFile().fileName));
      return `${name} in ${files.join(', ')}`;
    });

it.each([...entries.keys()])('each export of %s has a docstring', (entry) => {
  const symbols = [...exportsOf(entry).values()];
  expect(symbols.length).toBeGreaterThan(2);
  expect(withoutSentence(symbols)).toEqual([]);
});

/** The types that users fill in, or that the functions of their definitions get. */
const definitions = {
  'clew/system': `ServerDefinition ServiceDefinition ModelFreeDefinition ServiceOperation Program Role Upgrade ComposeProject
    FaultCommands FaultRequest FaultBudget BadDisk DamagedFiles DataTypes FeedOptions NeededServer ServerNode ServerClient
    ServerStatus Administration Operator Http RequestOptions Seen System Protocol Env Disk Mutant Invariant Idiom`,
  'clew/fault': 'FaultKind ActiveFault CommandFaultDefinition',
  clew: 'Workload Checker Model Picture Lane Mark TestOptions',
};

it.each(Object.entries(definitions).flatMap(([entry, types]) => types.split(/\s+/).map((type) => ({ entry, type }))))(
  'each field of $type has a docstring',
  ({ entry, type }) => {
    const fields = fieldsOf(entry, type);
    expect(fields.length).toBeGreaterThan(1);
    expect(withoutSentence(fields)).toEqual([]);
  },
);

it.each([
  ['ServerDefinition', 'clew/system'],
  ['ServiceDefinition', 'clew/system'],
  ['ModelFreeDefinition', 'clew/system'],
  ['System', 'clew/system'],
  ['TestOptions', 'clew'],
])('each optional field of %s has a @defaultValue', (type, entry) => {
  const optional = fieldsOf(entry, type).filter(({ flags }) => flags & ts.SymbolFlags.Optional);
  expect(optional.length).toBeGreaterThan(10);
  expect(optional.filter((field) => !hasTag(field, 'defaultValue')).map(({ name }) => name)).toEqual([]);
});

it('the fields of a definition include the inherited ones', () => {
  expect(fieldsOf('clew/system', 'ServiceDefinition').map(({ name }) => name)).toEqual(
    expect.arrayContaining(['operations', 'recoversWithinS', 'maxClockSkewMs', 'restartGroup', 'faultCommands']),
  );
});

it('each option of runTest names its flag', () => {
  const flags = new Map(Object.entries(testOptions).map(([name, { flag }]) => [name, flag.split(' ')[0]]));
  const without = fieldsOf('clew', 'TestOptions').filter((one) => !textOf(one).includes(`\`${flags.get(one.name)}`));
  expect(without.map(({ name }) => name)).toEqual(['system', 'accept']);
});
