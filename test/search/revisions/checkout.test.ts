// @module-tag posix

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { checkOut } from '../../../src/search/revisions/checkout.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const root = temporaryFolder('checkout');
const origin = join(root, 'origin');
const git = (cwd: string, line: string, ...more: readonly string[]): string =>
  execaSync('git', [...`-c user.name=a -c user.email=a@b.invalid ${line}`.split(' '), ...more], { cwd }).stdout;

beforeAll(() => {
  mkdirSync(join(origin, 'src'), { recursive: true });
  git(origin, 'init');
  git(origin, 'config uploadpack.allowFilter true');
  for (const version of ['v1', 'v2', 'v3']) {
    writeFileSync(join(origin, 'src/server'), version);
    for (const line of ['add .', `commit -m ${version}`, `tag ${version}`]) git(origin, line);
  }
});

function cloneWith(options: string) {
  const clone = join(root, `clone${readdirSync(root).length}`);
  git(root, `clone ${options}`, `file://${origin}`, clone);
  const target = `${clone}-earlier`;
  return {
    clone,
    target,
    run: () => checkOut(clone, git(origin, 'rev-parse v2'), target, new AbortController().signal),
  };
}

it.each(['--quiet', '--filter=blob:none', '--filter=tree:0', '--filter=blob:none --depth=2 --sparse'])(
  'a clone with %s gives the whole earlier commit, and gains no file',
  async (options) => {
    const { clone, target, run } = cloneWith(options);
    const before = readdirSync(clone, { recursive: true });
    await run();
    expect(readFileSync(join(target, 'src/server'), 'utf8')).toBe('v2');
    expect(git(target, 'describe --tags')).toBe('v2');
    expect(readdirSync(clone, { recursive: true })).toEqual(before);
  },
);

it.each(['remote set-url origin ./gone', 'config --remove-section remote.origin'])(
  'a checkout that would lack files fails, after %s',
  async (line) => {
    const { clone, run } = cloneWith('--filter=blob:none');
    git(clone, line);
    await expect(run()).rejects.toThrow(/gone|src\/server/);
  },
);
