import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { testOptions, type TestOptions } from '../../src/runner/resolve/test-options.ts';

const commandOnly = ['keep', 'watch', 'queue', 'json', 'nights', 'allowKnown'] satisfies Exclude<
  keyof typeof testOptions,
  keyof TestOptions
>[];

it('docs/reference/api.md lists each option of runTest with its flag', () => {
  const page = readFileSync(`${packageRoot}docs/reference/api.md`, 'utf8');
  const listed = Array.from(page.matchAll(/^\| `(\w+)` +\| `(--[\w-]+)`/gm), ([, name, flag]) => [name, flag]);
  const expected = Object.entries(testOptions)
    .filter(([name]) => !commandOnly.some((other) => other === name))
    .map(([name, { flag }]) => [name, flag.split(' ')[0]]);
  expect(listed.sort()).toEqual(expected.sort());
});
