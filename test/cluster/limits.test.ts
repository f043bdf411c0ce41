import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { configOf, ociArchive, savedImage, tarOf } from '../sim/containers/archives.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('limits');
const lines = (count: number, line: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => `${line(i)}\n`).join('');
const aliases = (first: string, levels: number, width: number): string =>
  `x-0: &a0 ${first}\n${lines(levels, (i) => `x-${i + 1}: &a${i + 1} [${`*a${i}, `.repeat(width)}]`)}`;

function indexes(levels: number, width: number, layers = 0): Promise<Buffer> {
  const { put, finish } = ociArchive();
  let top = put({ config: put(configOf(Array<Buffer>(layers).fill(Buffer.alloc(0)))) });
  for (let i = 0; i < levels; i++) top = put({ manifests: Array<object>(width).fill(top) });
  return finish([top]);
}

it(
  'input past a limit is refused by name, within seconds and with a heap of 128 MB',
  { tags: ['long'], timeout: 90_000 },
  async () => {
    const expanded = 'aliases.yml, with its aliases expanded, exceeds the limit of 50,000 YAML keys and values';
    const cases: readonly (readonly [file: string, content: string | Buffer, error: string])[] = [
      ['replicas.yml', 'services: { web: { deploy: { replicas: 1000000 } } }', 'web, with 1000000 replicas, exceeds'],
      ['sum.yml', 'services: { a: { scale: 200 }, b: {} }', 'limit of 200 containers'],
      ['flow.yml', `x: ${'['.repeat(1e5)}${']'.repeat(1e5)}`, 'flow.yml exceeds the limit of 64 levels of nested YAML'],
      ['block.yml', `x:\n${'- '.repeat(3000)}a`, '64 levels of nested YAML'],
      ['chain.yml', aliases('a', 100, 1), '64 levels of nested YAML'],
      ['cycle.yml', 'x: &a [*a]', '64 levels of nested YAML'],
      ['aliases.yml', aliases('a', 30, 9), expanded],
      ['include.yml', 'include: [include.yml, { path: [aliases.yml] }]', expanded],
      ['extends.yml', 'services: { a: { extends: { file: aliases.yml, service: a } } }', expanded],
      ['text.yml', aliases('a'.repeat(1e5), 3, 9), '2,000,000 bytes of YAML'],
      ['large.yml', '#'.repeat(3e6), '2,000,000 bytes of YAML'],
      ['tokens.yml', `[${'a,'.repeat(9e5)}]`, '500,000 YAML tokens'],
      ['variables.yml', `services:\n a:\n  environment:\n${lines(25_000, (i) => `   V${i}: a`)}`, '50,000 YAML keys'],
      ['nested.tar', await indexes(40, 2), 'nested.tar is refused: it exceeds the limit of 8 levels of nested indexes'],
      ['wide.tar', await indexes(5, 100), '10,000 entries in its indexes'],
      ['layers.tar', await indexes(0, 0, 501), '500 layers'],
      ['deep.tar', await savedImage('app', [await tarOf([{ name: `${'d/'.repeat(1e5)}f` }])]), '256 levels of folders'],
    ];
    for (const [file, content] of cases) writeFileSync(join(folder, file), content);
    const args = [
      '--max-old-space-size=128',
      join(import.meta.dirname, 'read-inputs.ts'),
      ...cases.map(([file]) => join(folder, file)),
    ];
    const output = execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 });
    const { errors, megabytes } = JSON.parse(output) as { errors: unknown; megabytes: number };
    expect(errors).toEqual(cases.map(([, , error]): unknown => expect.stringContaining(error)));
    expect(megabytes).toBeLessThan(500);
  },
);
