/**
 * Joins files of the folder `parts` into one JavaScript module, without the declarations that it does not use. A bundler
 * would drop the comments, which the script's reader needs. The files share one scope, so their names must differ.
 */

import { readFileSync } from 'node:fs';
import { parse, type AnyNode, type ImportDeclaration } from 'acorn';
import { full } from 'acorn-walk';
import { isCheckout, modulePath } from '../../core/package.ts';
import { withoutTypes } from '../../core/typescript/strip.ts';

/** A statement at the top level of a module. */
interface Statement {
  /** With the comment above it, and without `export`. */
  readonly text: string;
  /** The function or constant that it declares. Null for other statements, which are always kept. */
  readonly declares: string | null;
  /** The variables that it mentions. */
  readonly uses: ReadonlySet<string>;
}

/** One name that a part imports from a module of Node. */
interface NodeImport {
  readonly module: string;
  readonly name: string;
  /** As in the braces: `once`, or `setTimeout as sleep`. */
  readonly text: string;
}

export interface LinkedCode {
  /** The lines that import modules of Node. */
  readonly imports: readonly string[];
  readonly body: string;
}

/** The JavaScript of a part. Its types have become blanks, in a checkout as in the built package, and these are removed. */
export function readPart(name: string): string {
  const path = modulePath(import.meta.url, `./parts/${name}`);
  const source = readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
  const code = isCheckout ? withoutTypes(path, source, true).text : source;
  const beforePunctuation = /(?<=\S) {2,}(?=[(),;])/g;
  const betweenWords = /(?<=\S) {2,}/g;
  return code.replaceAll(beforePunctuation, '').replaceAll(betweenWords, ' ');
}

/** Keeps the order of the modules, and of their statements. `main` comes last, and is kept whole. */
export function link(modules: readonly string[], main: string): LinkedCode {
  const parsed = modules.map(parseModule);
  const all = parsed.flatMap(({ statements }) => statements);
  const used = usedNames([...all, ...parseModule(main).statements]);
  const isKept = ({ declares }: Statement): boolean => declares === null || used.has(declares);
  const texts = parsed.map(({ statements }) => joinStatements(statements.filter(isKept)));
  const imports = parsed.flatMap((module) => module.imports).filter(({ name }) => used.has(name));
  return { imports: importLines(imports), body: [...texts.filter((text) => text !== ''), main].join('\n\n') };
}

/** The names that can be reached from the statements that declare nothing. */
function usedNames(statements: readonly Statement[]): ReadonlySet<string> {
  const used = new Set(statements.flatMap(({ declares, uses }) => (declares === null ? [...uses] : [])));
  // The loop also visits the names that it adds.
  for (const name of used) {
    const declaration = statements.find(({ declares }) => declares === name);
    for (const other of declaration?.uses ?? []) used.add(other);
  }
  return used;
}

/** Blank lines surround each statement that has several lines. */
function joinStatements(statements: readonly Statement[]): string {
  const spaced = statements.map(({ text }) => (text.includes('\n') ? `\n${text}\n` : text));
  return spaced.join('\n').replaceAll('\n\n\n', '\n\n').trim();
}

function importLines(imports: readonly NodeImport[]): readonly string[] {
  const byModule = Map.groupBy(imports, ({ module }) => module);
  return [...byModule.keys()].sort().map((module) => {
    const names = new Set(byModule.get(module)?.map(({ text }) => text));
    return `import { ${[...names].sort().join(', ')} } from '${module}';`;
  });
}

function parseModule(code: string): { readonly imports: NodeImport[]; readonly statements: Statement[] } {
  const imports: NodeImport[] = [];
  const statements: Statement[] = [];
  let previousEnd = 0;
  for (const node of parse(code, { ecmaVersion: 'latest', sourceType: 'module' }).body) {
    if (node.type === 'ImportDeclaration') {
      imports.push(...nodeImportsOf(node, code));
    } else {
      const statement = node.type === 'ExportNamedDeclaration' ? (node.declaration ?? node) : node;
      const text = commentAtEnd(code.slice(previousEnd, node.start)) + code.slice(statement.start, statement.end);
      statements.push({ text, declares: declaredName(statement), uses: variablesIn(statement) });
    }
    previousEnd = node.end;
  }
  return { imports, statements };
}

/** Imports of other parts are dropped, since those end up in the same module. */
function nodeImportsOf({ source, specifiers }: ImportDeclaration, code: string): readonly NodeImport[] {
  const module = String(source.value);
  if (!module.startsWith('node:')) return [];
  return specifiers.map(({ local, start, end }) => ({ module, name: local.name, text: code.slice(start, end) }));
}

/** What follows the last blank line in the gap between two statements. */
function commentAtEnd(gap: string): string {
  const lastParagraph = gap.split(/\n\s*\n/).at(-1) ?? '';
  return lastParagraph.trimStart();
}

function declaredName(statement: AnyNode): string | null {
  if (statement.type === 'FunctionDeclaration') return statement.id?.name ?? null;
  const target = statement.type === 'VariableDeclaration' ? statement.declarations[0]?.id : undefined;
  return target?.type === 'Identifier' ? target.name : null;
}

/** It includes local variables, so one with the name of a declaration keeps that in the script. */
function variablesIn(statement: AnyNode): ReadonlySet<string> {
  const names = new Set<string>();
  full(statement, (node) => {
    if (node.type === 'Identifier') names.add(node.name);
  });
  return names;
}
