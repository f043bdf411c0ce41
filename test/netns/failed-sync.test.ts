/** A failed sync on the simulated disk, against one on a real ext4 whose device fails a write. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { diskFaultsOf, makeDisk, type Disk } from '../../src/cluster/disks.ts';
import { diskDevices } from '../../src/cluster/storage/devices.ts';
import { runCommand } from '../../src/cluster/tools.ts';
import { source } from '../sim/durability/campaign.ts';
import { canCompile, compile } from '../sim/linux/compile.ts';
import { simulated } from '../sim/linux/simulated.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('failed-sync');
const cwd = join(folder, 'ext4');
const files = ['append', 'preallocated', 'overwrite'].flatMap((name) => [name, `${name}-only`]);

describe.runIf(canCompile && diskFaultsOf(['disk']) === true)('a failed sync', () => {
  const devices = diskDevices();
  let disk: Disk;
  let program: string;
  beforeAll(async () => {
    program = compile(source('failed-sync.c'), folder);
    mkdirSync(cwd);
    disk = await makeDisk(cwd, runCommand, devices);
  });
  afterAll(async () => {
    await devices.heal();
    execFileSync('umount', ['-l', cwd, `${cwd}-disk`]);
    await devices.close();
  });

  async function onExt4(file: string): Promise<readonly string[]> {
    const child = spawn(program, ['write', file], { cwd });
    const exited = once(child, 'exit');
    const lines: string[] = [];
    for await (const line of createInterface(child.stdout)) {
      lines.push(line);
      if (line !== 'fail' && line !== 'heal') continue;
      await disk.faulty?.setFaults(line === 'fail' ? [{ kind: 'io-error' }] : []);
      child.stdin.write('\n');
    }
    await exited;
    await disk.sync().catch(() => disk.sync());
    await disk.losePower();
    return [...lines, execFileSync(program, ['read', file], { cwd, encoding: 'utf8' }).slice(0, -1)];
  }

  it.each(files)('has the results, cache and disk contents of ext4: %s', async (file) => {
    const real = await onExt4(file);
    const { lines } = await simulated([program, 'write', file], {
      afterPowerCut: [program, 'read', file],
      onStart: ({ world }) =>
        world.holds.sites.set([
          { site: null, stops: 'thread', fails: 'EIO', matches: (_node, { onDisk }) => onDisk?.call === 'fdatasync' },
        ]),
    });
    expect(real).toContain('first -1');
    expect(real.at(-1)).not.toBe(real.at(-2));
    expect(lines).toEqual(real);
  });
});
