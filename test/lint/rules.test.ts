import { mkdirSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import config from '../../oxlint.config.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('lint');
let count = 0;

/** The rules that report `text`, were it the text of `file`. */
async function reported(file: string, text: string, hasTypes = false): Promise<readonly string[]> {
  const cwd = join(folder, String(++count));
  mkdirSync(join(cwd, posix.dirname(file)), { recursive: true });
  writeFileSync(join(cwd, file), text);
  writeFileSync(join(cwd, '.oxlintrc.json'), JSON.stringify(hasTypes ? config : { ...config, options: {} }));
  writeFileSync(join(cwd, 'tsconfig.json'), '{ "compilerOptions": { "strict": true, "types": [] } }');
  const options = { cwd, reject: false, preferLocal: true, localDir: import.meta.dirname };
  const { stdout, exitCode } = await execa('oxlint', ['--format', 'json'], options);
  const { diagnostics } = JSON.parse(stdout) as { readonly diagnostics: readonly { readonly code: string }[] };
  expect(exitCode).toBe(Math.min(diagnostics.length, 1));
  return [...new Set(diagnostics.map(({ code }) => code.replace(/.*\((.*)\)/, '$1')))];
}

it('only the store at the root is ignored, and no source folder of that name', { tags: ['long'] }, async () => {
  expect(await reported('src/store/one.ts', 'export const f = (a: number): boolean => a == 1;')).toEqual(['eqeqeq']);
});

const system = 'systems/order/raft/system.ts';

describe('a protocol', { tags: ['long'] }, () => {
  const forbidden: readonly (readonly [what: string, text: string, rule: string])[] = [
    ['reads the date', 'export const f = (): number => Date.now();', 'no-restricted-globals'],
    ['reads Temporal.Now', 'export const f = (): object => Temporal.Now.instant();', 'no-restricted-globals'],
    ['makes a date', 'export const f = (): object => new Date();', 'no-restricted-globals'],
    ['reads the monotonic clock', 'export const f = (): number => performance.now();', 'no-restricted-globals'],
    ['draws a random number', 'export const f = (): number => Math.random();', 'no-restricted-properties'],
    [
      'draws one by another name',
      'const { random } = Math;\nexport const f = (): number => random();',
      'no-restricted-properties',
    ],
    ['takes an inexact logarithm', 'export const f = (): number => Math.log(2);', 'no-restricted-properties'],
    ['sets a timeout', 'export const f = (): object => setTimeout(() => undefined, 1);', 'no-restricted-globals'],
    ['sets an interval', 'export const f = (): object => setInterval(() => undefined, 1);', 'no-restricted-globals'],
    ['waits for a turn', 'export const f = (): object => setImmediate(() => undefined);', 'no-restricted-globals'],
    ['waits for a microtask', 'export const f = (): void => queueMicrotask(() => undefined);', 'no-restricted-globals'],
    ['uses crypto', 'export const f = (): string => crypto.randomUUID();', 'no-restricted-globals'],
    ['looks at the process', 'export const f = (): number => process.pid;', 'no-restricted-globals'],
    ['reaches for the global object', 'export const f = (): object => globalThis;', 'no-restricted-globals'],
    ['prints', 'export const f = (): void => console.log(1);', 'no-restricted-globals'],
    ['makes a promise', 'export const f = (): unknown => Promise.resolve(1);', 'no-restricted-globals'],
    ['has an async function', 'export const f = async (): Promise<void> => undefined;', 'no-restricted-syntax'],
    ['has an async method', 'export const o = { async f() { return 1; } };', 'no-restricted-syntax'],
    ['awaits', 'export const f = await g();\ndeclare const g: () => PromiseLike<1>;', 'no-restricted-syntax'],
    ['imports at run time', "export const f = (): unknown => import('./log.ts');", 'no-restricted-syntax'],
    ['has a variable of the module', 'let count = 0;\nexport const f = (): number => ++count;', 'no-restricted-syntax'],
    ['exports a variable', 'export let count = 0;\ncount++;', 'no-restricted-syntax'],
    ['has a map of the module', 'export const seen = new Map<string, number>();', 'no-restricted-syntax'],
    ['has a list of the module', 'export const seen: string[] = [];', 'no-restricted-syntax'],
    ['has a static field', 'export class A { static count = 0; readonly b = 1; }', 'no-restricted-syntax'],
    ['compares by locale', "export const f = (a: string): number => a.localeCompare('b');", 'no-restricted-syntax'],
    ['imports from Node', "export { join } from 'node:path';", 'no-restricted-imports'],
    ['imports a package', "export { Command } from 'commander';", 'no-restricted-imports'],
    ['imports the control node', "export { key } from '../../../src/core/random.ts';", 'no-restricted-imports'],
    ['imports another system', "export { systems } from '../../index.ts';", 'no-restricted-imports'],
    ['leaves its folder by a detour', "export { systems } from './../../index.ts';", 'no-restricted-imports'],
  ];

  it.each(forbidden)('that %s is reported', async (_, text, rule) => {
    expect(await reported(system, text)).toContain(rule);
  });

  it('may have constants, and import its siblings and the protocol interface', async () => {
    const text = [
      "import { invariant } from '../../../src/definitions/protocol.ts';",
      "import './log.ts';",
      "import '../../machines/machine.ts';",
      "export const roles = ['leader', 'follower'] as const;",
      "export const list: readonly string[] = ['a'];",
      "export const table: ReadonlyMap<string, number> = new Map([['a', 1]]);",
      "export const names: ReadonlySet<string> = new Set(['a']);",
      'export const f = (a: number): number => {',
      '  let b = Math.max(Math.floor(a), 1);',
      "  invariant(b > 0, 'positive');",
      '  b += list.length;',
      '  return b;',
      '};',
    ].join('\n');
    expect(await reported(system, text)).toEqual([]);
  });
});

describe('a checker or a report', { tags: ['long'] }, () => {
  it.each([
    ['const', 'export const told = 1;'],
    ['function', 'export function said(): number { return 1; }'],
    ['parameter', 'export const f = (told: number): number => told;'],
    ['type', 'export type Told = number;'],
    ['interface', 'export interface Deed { readonly a: number }'],
  ])('has no %s with a name that hides what it is', async (_, text) => {
    expect(await reported('checkers/verdict.ts', text)).toEqual(['no-restricted-syntax']);
    expect(await reported('reports/format/values.ts', text)).toEqual(['no-restricted-syntax']);
  });

  it('may use such a word in a longer name', async () => {
    expect(await reported('checkers/verdict.ts', 'export const foretold = 1;')).toEqual([]);
  });
});

describe('code anywhere', { tags: ['long'] }, () => {
  const forbidden: readonly (readonly [what: string, text: string, rule: string])[] = [
    ['any', 'export const f = (a: any): unknown => a;', 'no-explicit-any'],
    ['a non-null assertion', 'export const f = (a: string | null): string => a!;', 'no-non-null-assertion'],
    ['a default export', 'export default 1;', 'no-restricted-syntax'],
    ['a default export by renaming', 'const a = 1;\nexport { a as default };', 'no-restricted-syntax'],
    ['an enum', 'export enum A { b }', 'no-restricted-syntax'],
    ['a parameter property', 'export class A { constructor(readonly b: number) {} }', 'no-restricted-syntax'],
    ['a namespace', 'export namespace A { export const b = 1; }', 'no-restricted-syntax'],
    [
      'a type imported as a value',
      "import { Clock } from './cluster/clock.ts';\nexport type C = Clock;",
      'consistent-type-imports',
    ],
    ['printing', 'console.log(1);\nexport {};', 'no-console'],
    ['loose equality', 'export const f = (a: unknown): boolean => a == 1;', 'eqeqeq'],
    [
      'a function of more than 100 lines',
      `export const f = (): void => {\n${'  void 0;\n'.repeat(100)}};`,
      'max-lines-per-function',
    ],
  ];

  it.each(forbidden)('with %s is reported', async (_, text, rule) => {
    expect(await reported('src/core/errors.ts', text)).toContain(rule);
  });

  it.each(['src/runner/a.ts', 'src/cli/a.ts', 'reports/a.ts'])('in %s may not read a version', async (file) => {
    const text = 'export const isOld = (version: number): boolean => version < 9;';
    expect(await reported(file, text)).toEqual(['no-restricted-syntax']);
    expect(await reported('src/store/migrations/a.ts', text)).toEqual([]);
  });

  it('may print in a benchmark, and export a default in a configuration file', async () => {
    expect(await reported('bench/lib/main.ts', 'console.log(1);\nexport {};')).toEqual([]);
    expect(await reported('vitest.config.ts', 'export default 1;')).toEqual([]);
  });
});

describe('JavaScript', { tags: ['long'] }, () => {
  it.each(['js', 'cjs', 'mjs'])('in a .%s file may use the globals of Node, but no undefined name', async (ending) => {
    expect(await reported(`test/server.${ending}`, 'console.log(process.pid, Buffer.alloc(1));')).toEqual([]);
    expect(await reported(`test/server.${ending}`, 'console.log(proces.pid);')).toEqual(['no-undef']);
  });
});

describe('the rules with types', { tags: ['long'] }, () => {
  it('report a floating promise, a switch that forgets a case, and a type error', async () => {
    const text = "export const f = (a: 'b' | 'c', g: () => Promise<void>): void => { switch (a) { case 'b': g(1); } };";
    expect(await reported('a.ts', text, true)).toEqual(
      expect.arrayContaining(['no-floating-promises', 'switch-exhaustiveness-check', 'TS2554']),
    );
  });
});
