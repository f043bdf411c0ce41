// @module-tag posix
import { chmodSync, mkdirSync, realpathSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { fixedTimeMs } from '../../../src/cluster/real-files/source.ts';
import { RealFiles } from '../../../src/cluster/real-files/view.ts';
import { digestOf } from '../../../src/cluster/real-files/digests.ts';
import { withRecordedListings } from '../../../src/runner/replay/recorded-listings.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('real-files');
let root = '';
const write = (name: string, text = ''): void => {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
};
const view = (): RealFiles => new RealFiles({ module: join(root, 'a.clew.mjs'), portable: { movesProject: true } });

beforeAll(() => {
  root = join(realpathSync(folder), 'app (1)');
  const names = [
    'package.json',
    '.git/HEAD',
    'store/code.py',
    'runs/ids/20260101T000000.000-1/test.json',
    'x.clewpack',
  ];
  for (const name of [...names, 'a.py', '__pycache__/a.pyc', 'v/site-packages/b.py', 'a.jar', 'a.jsa'])
    write(name, '{}');
});

describe('a portable run', () => {
  it.each([
    ['ROOT/bin', '/project/bin'],
    ['--dir=ROOT', '--dir=/project'],
    ['ROOT/a.jar:ROOT/lib/*', '/project/a.jar:/project/lib/*'],
    ['-IROOT file://ROOT/x', '-I/project file:///project/x'],
    ['ROOT-old/x /mntROOT', 'ROOT-old/x /mntROOT'],
    ['ROOT/../bin/x', 'PARENT/bin/x'],
  ])('gets %s as %s', (text, shown) => {
    const fill = (one: string): string => one.replaceAll('ROOT', root).replace('PARENT', dirname(root));
    expect(view().shown(fill(text))).toBe(fill(shown));
  });

  it('lists neither runs, packs, Git nor the caches of Python, but a package named store', () => {
    expect(view().listing('/project')).toEqual(['a.jar', 'a.jsa', 'a.py', 'package.json', 'store/', 'v/']);
  });

  it('sees real times only where a cache depends on them', () => {
    const layer = view().lowerLayer(false);
    const timeOf = (name: string) => layer.entry(`/project/${name}`)?.mtimeMs;
    const real = (name: string): number => statSync(join(root, name)).mtimeMs;
    const listedEarlier = layer.entry('/project/a.jar');
    const names = ['a.py', 'v/site-packages/b.py', 'a.jar', 'a.jsa', 'a.jar'];
    expect(names.map(timeOf)).toEqual([
      fixedTimeMs,
      real('v/site-packages/b.py'),
      fixedTimeMs,
      fixedTimeMs,
      real('a.jar'),
    ]);
    expect(listedEarlier?.mtimeMs).toBe(real('a.jar'));
  });

  it('sees modes without the umask, and links with the shown paths', () => {
    chmodSync(join(root, 'a.py'), 0o775);
    chmodSync(join(root, 'a.jsa'), 0o600);
    symlinkSync(join(root, 'a.py'), join(root, 'v/in'));
    symlinkSync('../../lib', join(root, 'v/out'));
    const layer = view().lowerLayer(false);
    expect(['a.py', 'a.jsa'].map((name) => layer.entry(`/project/${name}`)?.mode)).toEqual([0o755, 0o600]);
    const targets = ['/project/v/in', '/project/v/out', root].map((path) => layer.entry(path)?.target);
    expect(targets).toEqual(['/project/a.py', join(dirname(root), 'lib'), '/project']);
  });
});

it('a replay hides new files from listings, unless they may be a fix', async () => {
  const definition =
    "{ name: 'a', workloads: ['register'], port: 1, run: () => ({ command: ['sh'] }), client: () => ({}) }";
  write(
    'a.clew.mjs',
    `import { defineSystem } from 'clew/system';\nexport const system = defineSystem(${definition});`,
  );
  write('db/1.sql', 'one');
  const installation = { files: { '/project/db/1.sql': digestOf('one') }, listings: { '/project/db': ['1.sql'] } };
  const course = { kind: 'listed', faults: [] };
  const system = join(root, 'a.clew.mjs');
  const plan = { system, workload: 'register', mutant: null, settings: {}, course, installation };
  const open = (isCurrent = false) => withRecordedListings(plan as unknown as RunPlan, undefined, isCurrent);
  const isHidden = async (isCurrent?: boolean) => (await open(isCurrent)).plan.installation?.listings !== undefined;

  write('db/notes.txt');
  expect((await open()).notes).toEqual([expect.stringContaining('without /project/db/notes.txt')]);
  expect([await isHidden(), await isHidden(true)]).toEqual([true, false]);
  write('db/2.sql');
  expect(await isHidden()).toBe(false);
  rmSync(join(root, 'db/2.sql'));
  write('db/1.sql', 'changed');
  expect(await isHidden()).toBe(false);
});
