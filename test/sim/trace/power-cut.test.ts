import { expect, it } from 'vitest';
import { describeEvent } from '../../../src/core/program-event.ts';
import { makeDisk, type Disk } from '../../../src/sim/os/fs/disk.ts';
import type { File } from '../../../src/sim/os/fs/entries.ts';
import { describeExtent, fileName } from '../../../src/sim/os/fs/describe.ts';
import { lossesOf } from '../../../src/sim/trace/power-cut.ts';
import { recoveryTracer } from '../../../src/sim/trace/recovery.ts';

/** The losses of a disk that had a synced `/data/log` of three pages before `act`. With `draws` the cut tears. */
function losses(act: (disk: Disk, log: File) => unknown, draws: number[] = []): readonly string[] {
  const disk = makeDisk({
    os: { syncScope: 'journal' },
    shown: [],
    takesUs: () => 0,
    nowMs: () => 0,
    nowUs: () => 0,
    isFull: () => false,
    onWrite: () => undefined,
    onSync: () => undefined,
    blockForSync: () => null,
  });
  disk.mkdir('/data');
  const log = disk.create('/data/log', 0o644);
  disk.write(log, Buffer.alloc(3 * 4096, 'a'), 0);
  disk.syncAll();
  act(disk, log);
  return lossesOf(disk, '/data', (onTear) =>
    disk.losePower({ share: 0, isTorn: draws.length > 0, draw: () => draws.shift() ?? 0, onTear }),
  ).map(describeEvent);
}

const text = Buffer.from('new');

it('names the bytes and pages that a power cut loses', () => {
  expect(losses((disk, log) => disk.write(log, text, log.size))).toEqual(['loses the last 3 unsynced bytes of log']);
  expect(losses((disk, log) => disk.write(log, text, 4095))).toEqual(['loses unsynced writes to pages 0, 1 of log']);
  expect(losses((disk, log) => disk.truncate(log, 1))).toEqual(['loses the unsynced truncation of log']);
});

it('names nothing that was synced', () => {
  const appendAndSync = (disk: Disk, log: File): void => {
    disk.write(log, text, log.size);
    disk.sync({ entry: log, reportedErrors: 0 });
  };
  expect(losses(appendAndSync)).toEqual([]);
});

it('tells an empty file from a lost name', () => {
  const create = (disk: Disk): void => {
    const file = disk.create('/other', 0o644);
    disk.sync({ entry: file, reportedErrors: 0 });
    disk.write(file, text, 0);
    disk.rename('/data/log', '/data/old');
  };
  expect(losses(create)).toEqual([
    'loses the unsynced creation or rename of old',
    'loses all 3 unsynced bytes of /other',
  ]);
});

it('counts the files that it does not list', () => {
  const lines = losses((disk) => Array.from('abcde', (name) => disk.create(`/data/${name}`, 0o644)));
  expect(lines.slice(2)).toEqual([
    'loses the unsynced creation or rename of c',
    'loses unsynced changes of 2 more files',
  ]);
});

it('says what a torn write has left, and quotes it only if it is text', () => {
  const append = (bytes: Buffer) => losses((disk, log) => disk.write(log, bytes, log.size), [0.4]);
  const half = 'loses the last 4 unsynced bytes of log, but keeps the 4 unsynced bytes before them';
  expect(append(Buffer.from('a=1;b=2;'))).toEqual([`${half} (kept “a=1;”, lost “b=2;”)`]);
  expect(append(Buffer.alloc(8, 1))).toEqual([half]);
  expect(losses((disk, log) => disk.write(log, text, 4095), [0, 0.9, 0.1])).toEqual([
    'loses unsynced writes to page 0 of log, but keeps unsynced writes to page 1 (page 1 was written after the lost ones, with no sync between)',
  ]);
});

it('names writes and their files as it names losses', () => {
  expect([describeExtent(5, 7), describeExtent(8192, 4096), describeExtent(4096, 9)]).toEqual([
    '7 bytes at offset 5',
    'page 2',
    '9 bytes at page 1',
  ]);
  expect([fileName('/a', '/a/b'), fileName('/a', '/ab/c')]).toEqual(['b', '/ab/c']);
});

it('says that default ext4 keeps the data of a file that has replaced another', () => {
  const renamedTo = (path: string) =>
    losses((disk) => {
      disk.write(disk.create('/data/draft', 0o644), Buffer.from('new'), 0);
      disk.rename('/data/draft', path);
      disk.sync({ entry: disk.find('/data', ''), reportedErrors: 0 });
    });
  expect(renamedTo('/data/log')).toEqual([expect.stringMatching(/^loses all 3 unsynced bytes of log .*auto_da_alloc/)]);
  expect(renamedTo('/data/new')).toEqual(['loses all 3 unsynced bytes of new']);
});

it('a restart records the last of equal changes to a file, and the first read of it', () => {
  const recorded: unknown[] = [];
  const tracer = recoveryTracer(
    (event) => recorded.push(event()),
    () => 0,
  );
  losses((disk, log) => {
    for (let start = 0; start < 2; start++) {
      tracer.boots({ name: 'n1', disk }, '/data');
      tracer.reads(log);
      tracer.reads(log);
      for (const verb of ['writes', 'syncs', 'reads', 'writes'] as const) tracer.accesses('n1', { verb, file: 'log' });
    }
  });
  expect(recorded).toMatchObject([
    ['n1', { kind: 'last-change', name: 'syncs log' }],
    ['n1', { kind: 'last-change', name: 'writes log' }],
    ['n1', { kind: 'recovery', name: 'log', detail: '12288 B' }],
  ]);
});

it('the age of a last change counts from the time of its record, which is later than the restart', () => {
  const pending: (() => unknown)[] = [];
  let nowUs = 100;
  const tracer = recoveryTracer(
    (event) => pending.push(event),
    () => nowUs,
  );
  losses((disk) => {
    tracer.boots({ name: 'n1', disk }, '/data');
    tracer.accesses('n1', { verb: 'syncs', file: 'log' });
    nowUs = 500;
    tracer.boots({ name: 'n1', disk }, '/data');
  });
  nowUs = 570;
  expect(pending[0]?.()).toMatchObject(['n1', { detail: { agoUs: 470 } }]);
});
