import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { localPlatform } from '../../src/cluster/local/platform.ts';
import type { Platform, ServerMachine, ServerMachines } from '../../src/cluster/machines/platform.ts';
import { netnsPlatform } from '../../src/cluster/netns/platform.ts';
import { clockSupport } from '../../src/cluster/process-clock.ts';
import { sshMachine } from '../../src/cluster/ssh/machine.ts';
import type { HostFacts } from '../../src/cluster/ssh/probe.ts';
import { startSession } from '../../src/cluster/ssh/session.ts';
import { system } from '../servers/store.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { expectDaemonVerdict } from '../verdicts/daemon.ts';

const folder = temporaryFolder('daemon');

it.concurrent.each([
  ['pid-file', 'kill:bounce'],
  ['memory-only', 'kill:bounce'],
  ['wipes-on-term', 'kill:shutdown'],
] as const)('a daemon with %s gets its verdict under %s', (flag, fault) =>
  expectDaemonVerdict(flag, fault, { cluster: 'netns', storeDirectory: join(folder, flag) }),
);

const nodes = ['n1', 'n2'];
const listener = { line: () => undefined, exit: () => undefined };
const options = { runId: 'daemon', nodes, seed: 1, directory: null, losesPower: false };

async function machinesOn(platform: Platform<ServerMachines>): Promise<readonly ServerMachine[]> {
  const machines = await platform.open(listener);
  onTestFinished(() => machines.stop());
  return machines.all;
}

/** The agent of a host, under a local shell in place of `ssh`. */
async function host(name: string): Promise<ServerMachine> {
  const session = await startSession({ name, shell: ['sh'], node: process.execPath, onLost: () => undefined });
  onTestFinished(() => session.end());
  const facts = { address: '127.0.0.1' } as HostFacts;
  return sshMachine({ name, facts, session, listener, socketPath: join(folder, name), install: undefined });
}

const clusters = {
  netns: () => machinesOn(netnsPlatform({ ...options, runsServers: true })),
  ssh: () => Promise.all(nodes.map(host)),
  local: () =>
    machinesOn(localPlatform({ ...options, deployment: { system, module: '', mutant: null, settings: {} } })),
};

/** A daemon logs the time, while its supervisor starts one short process after another. */
const daemon =
  'for (1..6000) { open(my $log, ">>", "times"); print $log time(), "\\n"; close($log); select(undef, undef, undef, 0.02) }';
const command = ['sh', '-c', 'setsid -f perl -e "$0" >/dev/null 2>&1 3>&-; while sleep 0.01; do :; done', daemon];

function timesOf({ directory }: ServerMachine): readonly number[] {
  const file = join(directory, 'times');
  return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').map(Number) : [];
}

const expectRunning = (machine: ServerMachine) =>
  expect.poll(() => timesOf(machine).length, { timeout: 20_000 }).toBeGreaterThan(timesOf(machine).length + 3);

async function expectStill(machine: ServerMachine, other: ServerMachine): Promise<void> {
  const before = timesOf(machine).length;
  await Promise.all([expectRunning(other), sleep(200)]);
  // A write that was under way still ends.
  expect(timesOf(machine).length - before).toBeLessThanOrEqual(1);
}

describe.each(Object.entries(clusters))('on %s', (kind, open) => {
  it('faults reach the daemon of their node, and no other', async () => {
    const [hit, spared] = (await open()) as [ServerMachine, ServerMachine];
    await Promise.all([hit, spared].map((machine) => machine.run([{ command }])));
    await Promise.all([hit, spared].map(expectRunning));
    const skewH = kind !== 'local' && clockSupport() === true ? 5 : 0;
    const hoursAhead = (machine: ServerMachine): number => ((timesOf(machine).at(-1) ?? 0) - Date.now() / 1000) / 3600;
    if (skewH > 0) await hit.skew({ offsetMs: skewH * 3_600_000, rate: 1 });
    await expect.poll(() => hoursAhead(hit), { timeout: 20_000 }).toBeCloseTo(skewH, 1);
    expect(hoursAhead(spared)).toBeCloseTo(0, 1);
    await hit.pause();
    await expectStill(hit, spared);
    await hit.resume();
    await expectRunning(hit);
    await hit.kill();
    await expectStill(hit, spared);
  });
});
