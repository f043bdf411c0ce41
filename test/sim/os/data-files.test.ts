/** Damage to the files of a simulated disk. */

import { expect, it } from 'vitest';
import type { FileDamage } from '../../../src/cluster/faults.ts';
import { damageFiles } from '../../../src/cluster/storage/damage.ts';
import { nodeDataFiles } from '../../../src/sim/os/fs/data-files.ts';
import { makeDisk } from '../../../src/sim/os/fs/disk.ts';
import { RegularFile } from '../../../src/sim/os/fs/regular-file.ts';
import { O } from '../../../src/sim/os/posix.ts';
import { searchSeeds } from '../../seeds.ts';

const size = 40_000;

async function damaged(what: Partial<FileDamage>) {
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
  for (const name of ['7.log', 'snapshot']) disk.write(disk.create(`/data/${name}`, 0o644), Buffer.alloc(size, 'x'), 0);
  const log = new RegularFile(disk, disk.find('/data/7.log', 'open'), O.RDWR, '7.log');
  const damage = { kind: 'bit-flip', files: 'any', like: '1.log', bits: 1, seed: 1, ...what } as const;
  const [change] = await damageFiles(nodeDataFiles(disk, '/data', []), damage, () => '');
  disk.losePower({ share: 0, isTorn: false, draw: () => 0 });
  return { disk, log, offset: Number(/\(bytes? (\d+)/.exec(change?.text ?? '')?.[1]) };
}

it.each(['bit-flip', 'zero'] as const)('%s is durable, is where it says, and can spare the tail', async (kind) => {
  for (let seed = 0; seed < 20; seed++) {
    const { log, offset } = await damaged({ kind, seed, sparesTail: true });
    const text = log.readAt(0, size).toString('latin1');
    expect(text.search(/[^x]/)).toBe(offset);
    expect(text.slice(-16_384)).not.toMatch(/[^x]/);
  }
});

it('a read ends before an unreadable block, and fails within it until it is written', async () => {
  const { log, offset } = await searchSeeds(
    { count: 20 },
    (seed) => damaged({ kind: 'unreadable', seed }),
    (block) => block.offset > 0,
  );
  expect(log.readAt(0, size)).toHaveLength(offset);
  expect(() => log.readAt(offset + 5, 1)).toThrow('EIO');
  log.writeAt(offset, Buffer.alloc(4096));
  expect(log.readAt(0, size)).toHaveLength(size);
});

it('a deleted file stays deleted after a power cut', async () => {
  const { disk } = await damaged({ kind: 'delete' });
  expect(nodeDataFiles(disk, '/data', []).map(({ name }) => name)).toEqual(['snapshot']);
});
