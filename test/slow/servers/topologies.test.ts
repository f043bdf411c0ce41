/** Roles and shard leaders on real servers, where those are installed (bench/published/install.sh). They need root. */

import { describe, expect, it } from 'vitest';
import { missingProgram } from '../../../src/cluster/servers/programs.ts';
import { finalRestartShape, nemesisRecord } from '../../../src/history/nemesis-record.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { readRun } from '../../../src/store/read.ts';
import { etcdLocks, valkeyCluster } from '../../../systems/servers/index.ts';
import { decided } from '../../servers/decided.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const storeDirectory = temporaryFolder('topologies');

async function validRun(system: string, more: Partial<TestOptions>) {
  const options = {
    system,
    cluster: 'netns',
    timeLimitS: 25,
    faultIntervalS: 18,
    rate: 20,
    seed: 1,
    storeDirectory,
  } as const;
  const { runs } = await decided({ ...options, ...more });
  const { results, history } = await readRun(runs.at(-1)?.directory ?? '');
  expect(results?.reason).toBeUndefined();
  const starts = history.filter(({ f, type }) => f.startsWith('start-') && type !== 'invoke');
  const underLoad = nemesisRecord(history).faults.filter(({ shape }) => shape !== finalRestartShape);
  expect(underLoad.map(({ effect }) => effect)).toContain('observed');
  return starts.map(({ value }) => (value as { readonly done: { readonly nodes: readonly string[] } }).done.nodes);
}

describe.skipIf(process.getuid?.() !== 0)('real servers', () => {
  it.skipIf(process.env['KAFKA_HOME'] === undefined)(
    'Kafka loses nothing when its leading controller is killed',
    async () => {
      const [first] = await validRun('kafka', { faults: ['kill:controller:leader'] });
      expect(first).toEqual([expect.stringMatching(/^controller\d$/)]);
    },
  );

  it.skipIf(missingProgram(valkeyCluster) !== null)(
    'Valkey Cluster loses the primary of one shard, and converges',
    async () => {
      const [first] = await validRun('valkey-cluster', { faults: ['kill:leader'] });
      expect(first).toHaveLength(1);
    },
  );

  it.skipIf(missingProgram(etcdLocks) !== null)('a lock of etcd has one holder while its lease lasts', async () => {
    // Not a pause: after one, a deposed leader of etcd 3.4.23 revokes leases that were just renewed (etcd's issue 15247).
    await validRun('etcd-locks', { workload: 'mutex', faults: ['kill:leader'], faultIntervalS: 6 });
  });
});
