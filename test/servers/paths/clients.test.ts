// @module-tag long

import { describe, expect, it } from 'vitest';
import type { NodeEvent } from '../../../src/cluster/cluster.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { runDefinition } from '../../verdicts/run-cell.ts';
import { clientPaths, expectRow } from './client-matrix.ts';

const folder = temporaryFolder('client-paths');

describe('in a simulated test', () => {
  it.each(clientPaths)('$path gets every hook', async (path) => {
    const events: NodeEvent[] = [];
    const hooks = { onEvent: (event: NodeEvent) => void events.push(event) };
    const options = { workload: path.workload, faults: ['none'], timeLimitS: 3, rate: 20, concurrency: 3, hooks };
    const { verdict, reason, outcome } = await runDefinition(path.system, options);
    expect([verdict, reason]).toEqual(['valid', '']);
    expectRow(path, outcome.history, events);
  });
});

describe('in a run of a campaign', () => {
  it.each(clientPaths)('$path gets every hook', async (path) => {
    const { system, workload } = path;
    const { requested } = await resolveFuzz({ system, workload, faults: ['pause'], storeDirectory: folder });
    const plan = (await drawFor(requested))(1);
    const events: NodeEvent[] = [];
    const outcome = await simulate(plan, await systemUnderTestOf(plan), {
      onEvent: (event) => void events.push(event),
    });
    expect(outcome.failures).toEqual([]);
    expectRow(path, outcome.history, events);
  });
});
