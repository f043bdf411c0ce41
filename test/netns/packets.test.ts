import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { describe, expect, test } from 'vitest';

import { delayCommand } from '../../src/cluster/delay-queue.ts';
import { features, type Features } from '../../src/cluster/namespaces.ts';
import { toolEnvironment } from '../../src/cluster/tools.ts';
import { netnsProbe } from '../cluster/packet-probe.ts';
import { fastest, packetTests } from '../cluster/packets.ts';

const here = features();
const means: readonly (readonly [string, Features])[] = [
  ['netem', { ...here, queue: 'left out' }],
  ['the queue', { ...here, netem: 'left out' }],
];

describe.each(means)('packets delayed by %s', (name, supported) => {
  const isDelaying = (name === 'netem' ? here.netem : here.queue) === true;
  packetTests(() => netnsProbe(supported), { isDelaying, isQuiet: true });
});

function isQueueOf(home: string, pid: string): boolean {
  try {
    const isQueue = readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('delay-queue');
    return isQueue && readlinkSync(`/proc/${pid}/cwd`) === home;
  } catch {
    return false;
  }
}

test.skipIf(here.queue !== true)('packets pass at once when the program that delays them has died', async () => {
  const { home, send, stop } = await netnsProbe({ ...here, netem: 'left out' });
  try {
    await send({ delayMs: 50 });
    const programs = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && isQueueOf(home, pid));
    expect(programs).toHaveLength(1);
    process.kill(Number(programs[0]), 'SIGKILL');
    const arrivals = await send({ delayMs: 50 });
    expect(arrivals).toHaveLength(300);
    expect(fastest(arrivals)).toBeLessThan(5);
  } finally {
    await stop();
  }
});

test.skipIf(here.queue !== true)(
  'the program that delays packets exits even when no process is left to read its output',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'clew-queue-'));
    const program = join(folder, 'queue.mjs');
    const module = new URL('../../src/cluster/delay-queue.ts', import.meta.url).href;
    writeFileSync(program, `import { delayPackets } from '${module}';\ndelayPackets([Number(process.argv[2])]);\n`);
    const command = delayCommand(program, ['/proc/self/ns/net']);
    const rights = process.getuid?.() === 0 ? '-n' : '-Urn';
    const child = spawn('unshare', [rights, ...command], { env: toolEnvironment(), stdio: ['pipe', 'pipe', 'ignore'] });
    child.stdout.destroy();
    const left = setTimeout(() => child.kill('SIGKILL'), 60_000);
    const [, signal] = (await once(child, 'exit')) as [number | null, string | null];
    expect({ signal, hadToBeKilled: child.killed }).toEqual({ signal: 'SIGKILL', hadToBeKilled: false });
    clearTimeout(left);
    rmSync(folder, { recursive: true });
  },
);
