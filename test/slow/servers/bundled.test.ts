/** Each bundled server once, on real processes. They need root, and the servers that .ci/install-release installs. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { builtForm } from '../../../src/cluster/go/build.ts';
import { packageRoot } from '../../../src/core/package.ts';
import { finalRestartShape, nemesisRecord } from '../../../src/history/nemesis-record.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { readRun } from '../../../src/store/read.ts';
import * as servers from '../../../systems/servers/index.ts';
import { decided } from '../../servers/decided.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const storeDirectory = temporaryFolder('bundled');
const bin = temporaryFolder('bundled-bin');

const ownOptions: Readonly<Record<string, Partial<TestOptions>>> = {
  // Without a binary log, some runs find a real bug: docs/findings/galera.md.
  galera: { settings: { 'log-bin': 'binlog' } },
  maelstrom: {
    workload: 'broadcast',
    nodes: 3,
    faults: ['partition:one'],
    settings: { bin: join(packageRoot, 'examples/maelstrom/broadcast.ts') },
  },
};

/** The watches of Debian's etcd 3.4 have published bugs, which even this short test finds. */
async function useRecentEtcd(): Promise<void> {
  const program = { command: ['go', 'run', 'go.etcd.io/etcd/server/v3@v3.6.17'] };
  const { command } = await builtForm(program, import.meta.filename, 'native');
  symlinkSync(command[0] ?? '', join(bin, 'etcd'));
  vi.stubEnv('PATH', `${bin}:${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

const names = Object.values(servers).map(({ name }) => name);

it.for(names)('%s is valid in a short test with a fault', { timeout: 1_200_000 }, async (system) => {
  if (system === 'etcd-feed') await useRecentEtcd();
  const { runs } = await decided({
    system,
    cluster: 'netns',
    faults: ['kill:one'],
    timeLimitS: 15,
    faultIntervalS: 10,
    rate: 50,
    seed: 1,
    storeDirectory,
    ...ownOptions[system],
  });
  const [run] = runs;
  expect(run?.valid, JSON.stringify(run)).toBe(true);
  const { history } = await readRun(run?.directory ?? '');
  const underLoad = nemesisRecord(history).faults.filter(({ shape }) => shape !== finalRestartShape);
  expect(underLoad.map(({ effect }) => effect)).toContain('observed');
});
