/** Each bundled server once, on real processes. They need root, and the servers that .ci/install-release installs. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/package.ts';
import { nemesisRecord } from '../../../src/history/nemesis-record.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { readRun } from '../../../src/store/read.ts';
import * as servers from '../../../systems/servers/index.ts';
import { decided } from '../../servers/decided.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const storeDirectory = temporaryFolder('bundled');

const ownOptions: Readonly<Record<string, Partial<TestOptions>>> = {
  maelstrom: {
    workload: 'broadcast',
    nodes: 3,
    faults: ['partition:one'],
    settings: { bin: join(packageRoot, 'examples/maelstrom/broadcast.ts') },
  },
};

const names = Object.values(servers).map(({ name }) => name);

it.for(names)('%s is valid in a short test with a fault', { timeout: 1_200_000 }, async (system) => {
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
  expect(nemesisRecord(history).faults.map(({ effect }) => effect)).toContain('observed');
});
