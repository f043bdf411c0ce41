/** The fault model of the simulated file system: what may survive a power cut, and what must. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { OsOptions } from '../../../src/sim/engine/knobs.ts';
import { random } from '../../../src/core/random.ts';
import { makeDisk } from '../../../src/sim/os/fs/disk.ts';
import type { File } from '../../../src/sim/os/fs/entries.ts';
import { exportDisk } from '../../../src/sim/os/fs/export.ts';
import { checkPlatform } from '../../../src/sim/programs/scripts.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const copies = temporaryFolder('disk');

type Os = Partial<Pick<OsOptions, 'syncScope'>>;

function machine(os: Os = {}) {
  const state = { nowUs: 0, isFull: false, failsSyncs: false, blocksUntilUs: null as number | null };
  const disk = makeDisk({
    os: { syncScope: 'journal', ...os },
    shown: [],
    takesUs: () => 0,
    nowMs: () => 0,
    nowUs: () => state.nowUs,
    isFull: () => state.isFull,
    onWrite(needsRoom) {
      if (needsRoom && state.isFull) throw new Error('ENOSPC');
    },
    onSync() {
      if (state.failsSyncs) throw new Error('EIO');
    },
    blockForSync: () => state.blocksUntilUs,
  });
  const open = (path: string): File => (disk.exists(path) ? (disk.find(path, '') as File) : disk.create(path, 0o644));
  const write = (path: string, text: string, at = 0): number => disk.write(open(path), Buffer.from(text), at);
  const target = (path: string) => ({ entry: disk.find(path, ''), reportedErrors: disk.find(path, '').writeErrors });
  const sync = (path: string, isDataOnly = false): void => disk.sync(target(path), { isDataOnly });
  const save = (path: string, text: string): void => {
    disk.truncate(open(path), 0);
    write(path, text);
    sync(path);
  };
  const read = (path: string): string =>
    disk.exists(path) ? open(path).data.toString('utf8', 0, open(path).size) : '-';
  return { state, disk, open, write, sync, save, read, target };
}
type Machine = ReturnType<typeof machine>;

/** The contents that 60 power cuts leave in these files, `-` for a missing one. Every other cut tears. */
function outcomes(paths: readonly string[], act: (machine: Machine) => void, os: Os = {}): readonly string[] {
  const found = Array.from({ length: 60 }, (_, seed) => {
    const [one, prng] = [machine(os), random(seed)];
    act(one);
    one.disk.losePower({ share: prng.next(), isTorn: seed % 2 === 0, draw: () => prng.next() });
    return paths.map(one.read).join(' ');
  });
  return [...new Set(found)].sort();
}

const page = (letter: string): string => letter.repeat(4096);

it.each([2 ** 14, 2 ** 21, 2 ** 26])(
  'a hole of %d bytes needs no writing, and shows nothing of a truncated file',
  (size) => {
    const { disk, open, write, sync } = machine();
    write('/log', page('x').repeat(3));
    write('/log', 'x', size);
    sync('/log');
    disk.truncate(open('/log'), 1);
    write('/log', 'y', size);
    expect(disk.unsynced().bytes).toBe(1);
    sync('/log', true);
    write('/log', 'z', 9000);
    disk.losePower({ share: 0, isTorn: false, draw: () => 0 });
    expect(disk.read(open('/log'), 0, 2 ** 14).toString()).toBe('x'.padEnd(2 ** 14, '\0'));
    expect(disk.read(open('/log'), size - 1, 9).toString()).toBe('\0y');
  },
);

describe('data that is not synced', () => {
  it('may leave any prefix of an append', () => {
    const left = outcomes(['/log'], ({ save, write }) => {
      save('/log', 'a');
      write('/log', 'bc', 1);
    });
    expect(left).toEqual(['a', 'ab', 'abc']);
  });

  it('may leave any of the overwritten pages, each whole', () => {
    const left = outcomes(['/db'], ({ save, write }) => {
      save('/db', page('a') + page('a'));
      write('/db', page('b') + page('b'));
    });
    expect(left).toEqual(['aa', 'ab', 'ba', 'bb'].map((letters) => letters.replace(/./g, page)));
  });

  it('may be missing after a truncation, and never mixes with the truncated content', () => {
    const left = outcomes(['/state'], ({ disk, open, save, write }) => {
      save('/state', 'old');
      disk.truncate(open('/state'), 0);
      write('/state', 'xy');
    });
    expect(left).toEqual(['', 'old', 'x', 'xy']);
  });

  it('reads as zeros where a preallocated file has lost it', () => {
    const left = outcomes(['/wal'], ({ disk, open, save, sync, write }) => {
      save('/wal', 'old');
      for (const size of [1, 3]) disk.truncate(open('/wal'), size);
      sync('/wal');
      write('/wal', 'xy', 1);
    });
    expect(left).toEqual(['o\0\0', 'oxy']);
  });

  it('is written back between 30 and 35 s later', () => {
    const after = (seconds: number) =>
      outcomes(['/config'], ({ state, write }) => {
        state.nowUs = 1e6;
        write('/config', 'x');
        state.nowUs += seconds * 1e6;
      });
    expect(after(29)).toEqual(['', '-', 'x']);
    expect(after(35)).toEqual(['x']);
  });

  it('stays readable after a failed sync, but no later sync stores it', () => {
    const left = outcomes(['/state'], ({ state, save, write, sync, read }) => {
      save('/state', 'old');
      write('/state', 'new');
      state.failsSyncs = true;
      expect(() => sync('/state')).toThrow('EIO');
      state.failsSyncs = false;
      sync('/state');
      expect(read('/state')).toBe('new');
    });
    expect(left).toEqual(['old']);
  });
});

describe('a sync during which the program goes on', () => {
  const after = (then: (machine: Machine, finish: () => void) => unknown) =>
    outcomes(['/log'], (one) => {
      one.save('/log', 'a');
      one.write('/log', 'b', 1);
      then(one, one.disk.startSync(one.target('/log'), { isDataOnly: true }));
    });

  it('stores only what was written before it began', () => {
    expect(
      after(({ write }, finish) => {
        write('/log', 'c', 2);
        finish();
      }),
    ).toEqual(['ab', 'abc']);
  });

  it('guarantees nothing before it ends', () => {
    expect(after(({ write }) => write('/log', 'c', 2))).toEqual(['a', 'ab', 'abc']);
  });

  it('is awaited by a second sync that has no pages of its own', () => {
    expect(after(({ sync }) => sync('/log', true))).toEqual(['ab']);
  });

  it('never overwrites what a later sync has stored', () => {
    expect(
      after(({ save }, finish) => {
        save('/log', 'x');
        finish();
      }),
    ).toEqual(['x']);
  });
});

it('a sync of a range stores its pages and the allocated size, and no other page', () => {
  const left = outcomes(['/db'], ({ disk, open, save, write, target }) => {
    save('/db', page('a') + page('a'));
    disk.truncate(open('/db'), 3 * 4096);
    write('/db', page('b') + page('b'));
    disk.sync(target('/db'), { isDataOnly: true, range: [0, 8] });
  });
  expect(left).toEqual(['ba\0', 'bb\0'].map((letters) => letters.replace(/./g, page)));
});

it('a failed sync is reported once to each open file', () => {
  const { state, disk, write, target } = machine();
  write('/log', 'a');
  const files = [target('/log'), target('/log')];
  state.failsSyncs = true;
  for (const file of files) {
    expect(() => disk.sync(file)).toThrow('EIO');
    state.failsSyncs = false;
  }
  for (const file of [...files, target('/log')]) expect(() => disk.sync(file)).not.toThrow();
});

describe('directory changes', () => {
  const renamed = (then: (machine: Machine) => void, os: Os = {}) =>
    outcomes(
      ['/from', '/to'],
      (one) => {
        for (const path of ['/other', '/from']) one.save(path, 'x');
        one.disk.rename('/from', '/to');
        one.write('/other', 'y');
        then(one);
      },
      os,
    );
  const [either, moved] = [['- x', 'x -'], ['- x']];

  it('a rename is atomic', () => {
    expect(renamed(() => undefined)).toEqual(either);
  });

  it('fsync of any file commits the journal, and fdatasync of an overwrite does not', () => {
    expect(renamed(({ sync }) => sync('/other'))).toEqual(moved);
    expect(renamed(({ sync }) => sync('/other', true))).toEqual(either);
    expect(
      renamed(({ write, sync }) => {
        write('/other', 'z', 1);
        sync('/other', true);
      }),
    ).toEqual(moved);
  });

  it('on the stricter file system, a rename needs a sync of its folder or its file', () => {
    const os = { syncScope: 'file' } as const;
    expect(renamed(({ sync }) => sync('/other'), os)).toEqual(either);
    for (const path of ['/', '/to']) expect(renamed(({ sync }) => sync(path), os)).toEqual(moved);
  });

  it('on the stricter file system, a synced file keeps its path, and commits earlier changes of its name', () => {
    const left = outcomes(
      ['/a/b/state', '/a/b/draft'],
      ({ disk, save }) => {
        for (const folder of ['/a', '/a/b']) disk.mkdir(folder);
        save('/a/b/draft', 'first');
        disk.rename('/a/b/draft', '/a/b/state');
        save('/a/b/draft', 'second');
      },
      { syncScope: 'file' },
    );
    expect(left).toEqual(['first second']);
  });
});

describe.each(['journal', 'file'] as const)('a power cut in a blocking sync, with the scope %s', (syncScope) => {
  /** One turn, in which the nth sync returns after n ms. */
  const killedAt = (ms: number, steps: readonly ((machine: Machine) => void)[]) =>
    outcomes(
      ['/state'],
      (one) => {
        one.save('/state', 'old');
        for (const [i, step] of steps.entries()) {
          one.state.blocksUntilUs = 1000 * (i + 1);
          step(one);
        }
        one.state.nowUs = 1000 * ms;
        one.disk.interrupt();
      },
      { syncScope },
    );

  it('may empty a file that is overwritten in place', () => {
    const steps = [({ save }: Machine) => save('/state', 'x')];
    expect(killedAt(0.5, steps)).toEqual(['', 'old', 'x']);
    expect(killedAt(1, steps)).toEqual(['x']);
  });

  it('leaves a file intact that is replaced by a rename', () => {
    const replace = ({ disk, sync }: Machine): void => {
      disk.rename('/draft', '/state');
      sync('/');
    };
    const steps = [({ save }: Machine) => save('/draft', 'new'), replace];
    expect([0.5, 1.5, 2].map((ms) => killedAt(ms, steps))).toEqual([['old'], ['new', 'old'], ['new']]);
  });

  it('keeps nothing that the turn wrote after that sync', () => {
    const steps = [({ save }: Machine) => save('/log', 'x'), ({ write }: Machine) => write('/state', 'new')];
    expect(killedAt(0.5, steps)).toEqual(['old']);
  });
});

it('a full disk accepts what fits into the last block, and fails the next write', () => {
  const { state, write } = machine();
  write('/log', 'a'.repeat(4090));
  state.isFull = true;
  expect(write('/log', 'b'.repeat(10), 4090)).toBe(6);
  expect(() => write('/log', 'b'.repeat(4), 4096)).toThrow('ENOSPC');
});

it('Windows is refused with advice, because the simulated disk has POSIX paths', () => {
  expect(() => checkPlatform('win32')).toThrow(/can't be simulated on Windows.*WSL 2/);
  expect(() => checkPlatform('darwin')).not.toThrow();
});

it('a copy of the disk keeps a private folder private', { tags: ['posix'] }, () => {
  const { disk, save } = machine();
  disk.mkdir('/keys', 0o700);
  save('/keys/a', 'secret');
  const folder = join(copies, 'n1');
  exportDisk(disk, folder, ({ data, size }) => data.subarray(0, size));
  expect(statSync(join(folder, 'keys')).mode & 0o777).toBe(0o700);
});
