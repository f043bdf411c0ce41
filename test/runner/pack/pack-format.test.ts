// @module-tag posix
/** A pack is untrusted input. */

import { hash } from 'node:crypto';
import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { zstdCompressSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { plainDirectory } from '../../../src/cluster/real-files/source.ts';
import { readPack, type PackVisitor } from '../../../src/runner/pack/format.ts';
import { unpack } from '../../../src/runner/pack/unpack.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('pack-format');
beforeAll(() => void vi.stubEnv('XDG_CACHE_HOME', folder));
afterAll(() => void vi.unstubAllEnvs());

const plan = {
  format: 'clew-schedule',
  version: 1,
  system: './a.mjs',
  workload: 'register',
  mutant: null,
  seed: 1,
  nodes: ['n1'],
  concurrency: 1,
  settings: {},
  simulator: {},
  progress: null,
  course: { kind: 'listed', operations: [], faults: [], healMs: [] },
};
const fileWith = (text: string) => ({
  ...plainDirectory,
  kind: 'file',
  size: text.length,
  sha256: hash('sha256', text),
});
const linkTo = (target: string) => ({ ...plainDirectory, kind: 'link', target });

interface Changes {
  readonly index?: object;
  readonly entries?: object;
  readonly plan?: object;
  /** Null leaves a member out. */
  readonly members?: Readonly<Record<string, string | null>>;
}

async function packWith(changes: Changes = {}): Promise<string> {
  const schedule = JSON.stringify({ ...plan, ...changes.plan });
  const entries = { '/p/a.mjs': fileWith('code'), ...changes.entries };
  const index = {
    format: 'clew-pack',
    version: 1,
    clew: '1.0.0',
    modules: { './a.mjs': '/p/a.mjs' },
    run: { 'schedule.json': fileWith(schedule), 'test.json': fileWith('{}') },
    files: { project: '/p', isMoved: true, entries, listings: {}, found: {} },
    ...changes.index,
  };
  const usual = { 'run/schedule.json': schedule, 'run/test.json': '{}', 'files/p/a.mjs': 'code' };
  const archive = pack();
  const members: Changes['members'] = { 'pack.json': JSON.stringify(index), ...usual, ...changes.members };
  for (const [name, text] of Object.entries(members)) if (text !== null) archive.entry({ name }, text);
  archive.finalize();
  const file = join(folder, 'a.clewpack');
  writeFileSync(file, zstdCompressSync(await buffer(archive as AsyncIterable<Buffer>)));
  return file;
}

const trust = { trust: true };

describe('a pack', () => {
  it('gives its code only with consent, and its links stay in its folder', async () => {
    const file = await packWith({ entries: { '/p/out': linkTo('../../../../outside') } });
    await expect(unpack(file, {})).rejects.toThrow('replay it with --trust');
    expect((await unpack(file, { system: './mine.ts' })).plan).toBeNull();
    const { system = '', pack: { folder: files = '' } = {} } = (await unpack(file, trust)).plan ?? {};
    expect(readFileSync(system, 'utf8')).toBe('code');
    expect(readlinkSync(join(files, 'p/out'))).toBe(join(files, 'outside'));
  });

  it('needs consent without any file too, unless it runs a bundled protocol', async () => {
    const index = { modules: {}, files: { project: '/p', isMoved: true, entries: {}, listings: {}, found: {} } };
    const bare = (changed: object) => packWith({ index, plan: changed, members: { 'files/p/a.mjs': null } });
    const maelstrom = { system: 'maelstrom', settings: { bin: './node.mjs' } };
    for (const changed of [{}, maelstrom, { system: 'etcd' }, { system: 'raft', workload: './mine.mjs' }])
      await expect(unpack(await bare(changed), {})).rejects.toThrow('replay it with --trust');
    await expect(unpack(await bare(maelstrom), { system: 'maelstrom' })).rejects.toThrow('replay it with --trust');
    expect((await unpack(await bare({ system: 'raft' }), {})).plan).toBeNull();
  });

  it('gives a large member in small parts, and checks what the reader leaves of it', async () => {
    const text = 'x'.repeat(2 ** 22);
    const file = await packWith({ entries: { '/big': fileWith(`${text}a`) }, members: { 'files/big': `${text}b` } });
    const onMember: PackVisitor['onMember'] = async (_name, content) => {
      const first = await content[Symbol.asyncIterator]().next();
      expect((first.value as Buffer).length).toBeLessThan(2 ** 20);
    };
    await expect(readPack(file, { onMember })).rejects.toThrow('files/big is damaged');
  });

  it.each<[string, Changes]>([
    ['1, which is what this version of Clew reads', { index: { version: 2 } }],
    ['an absolute path without', { entries: { '/p/../../x': fileWith('x') } }],
    ['an absolute path without', { entries: { x: fileWith('x') } }],
    ['a key of "run"', { index: { run: { '../x': fileWith('x') } } }],
    ['/p/link/x is not in a folder', { entries: { '/p/link': linkTo('/p'), '/p/link/x': fileWith('x') } }],
    ['does not list files/x', { members: { 'files/x': 'x' } }],
    ['does not list files/p/a.mjs with 9 bytes', { members: { 'files/p/a.mjs': 'more code' } }],
    ['files/p/a.mjs is damaged', { members: { 'files/p/a.mjs': 'edoc' } }],
    ['it ends before files/p/a.mjs', { members: { 'files/p/a.mjs': null } }],
    ['does not begin with pack.json', { members: { 'pack.json': null } }],
    ['its pack.json has more than 100 MB', { members: { 'pack.json': ' '.repeat(100e6 + 1) } }],
    ['its pack.json has more than 100 levels', { members: { 'pack.json': `${'['.repeat(1e5)}${']'.repeat(1e5)}` } }],
    ['2 GiB or more', { entries: { '/big': { ...fileWith('x'), size: 2 ** 32 } } }],
    ['it lacks /other.mjs', { index: { modules: { './a.mjs': '/other.mjs' } } }],
    ['it lacks the module /other.mjs', { plan: { workload: '/other.mjs' } }],
    ['its run is not simulated', { plan: { cluster: 'netns' } }],
  ])('is refused with "%s"', async (message, changes) => {
    await expect(unpack(await packWith(changes), trust)).rejects.toThrow(message);
  });

  it('is refused if it is cut off, or no archive', async () => {
    const file = await packWith();
    for (const bytes of [readFileSync(file).subarray(0, 200), Buffer.from('text'), Buffer.alloc(0)]) {
      writeFileSync(file, bytes);
      await expect(unpack(file, trust)).rejects.toThrow('is not a pack');
    }
  });
});

it('a schedule can neither name unpacked files nor list a path', () => {
  expect(() => planFrom({ ...plan, pack: { folder } }, 'it')).toThrow('"pack" should be absent');
  const installation = { processor: '', features: '', files: {}, listings: { '/project': ['../x'] } };
  expect(() => planFrom({ ...plan, installation }, 'it')).toThrow('lists of file names');
});
