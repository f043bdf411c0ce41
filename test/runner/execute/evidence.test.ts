/** What is kept of a real cluster after its run, and of a simulated one that got stuck. */

import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import {
  checkEvidence,
  describeKept,
  outlasting,
  type Ended,
  type EvidenceOptions,
} from '../../../src/runner/execute/evidence.ts';
import type { Outcome } from '../../../src/runner/execute/outcome.ts';
import { stackRecorder } from '../../../src/runner/execute/stuck-nodes.ts';
import { scriptedCluster } from '../scripted-cluster.ts';

const leave = () => undefined;

it('an option that the cluster cannot serve is refused before the run', async () => {
  await expect(checkEvidence({ leave }, 'sim')).rejects.toThrow('--keep is for real clusters');
  await expect(checkEvidence({ capture: true }, 'sim')).rejects.toThrow(
    '--capture does not work here: it needs --cluster netns or docker',
  );
  await expect(checkEvidence({ leave }, 'netns')).resolves.toBeUndefined();
});

describe('a real cluster', () => {
  const withData = { node: 'n1', data: 'n1/data', logs: [], omitted: [] };
  const withLog = { node: 'n2', data: null, logs: [{ path: 'log', cutBytes: 0 }], omitted: [] };
  const empty = { node: 'n3', data: null, logs: [], omitted: [] };
  const unreadable = { ...empty, node: 'n4', error: 'no access' };

  async function finish(ended: Partial<Ended>, options: EvidenceOptions = {}, signal?: AbortSignal) {
    const journal: string[] = [];
    const noting = (line: string, result?: unknown) => async () => {
      journal.push(line);
      return result;
    };
    const remains = {
      endRun: () => undefined,
      endCapture: async () => null,
      killPrograms: noting('kill'),
      keepFiles: noting('copy', [withData, withLog, empty, unreadable]),
      describe: noting('leave', []),
    };
    const kept = outlasting({ remains, stop: noting('remove') } as unknown as Cluster, options, signal);
    await kept.during.stop();
    const files = await kept.finish({ hasFailed: true, mayStay: true, ...ended } as Ended);
    return [journal.join(' '), files?.nodes.map(({ node }) => node)];
  }

  it('gives up its files only after a failure, and stays only on request', async () => {
    expect(await finish({})).toEqual(['kill copy remove', ['n1', 'n2', 'n4']]);
    expect(await finish({ hasFailed: false })).toEqual(['kill remove', undefined]);
    expect(await finish({}, { keepFilesMb: 0, leave })).toEqual(['leave', undefined]);
    expect(await finish({ hasFailed: false, mayStay: false }, { leave })).toEqual(['remove', undefined]);
    expect(await finish({}, { leave }, AbortSignal.abort())).toEqual(['remove', undefined]);
  });

  it.each([
    [[], []],
    [[withData, withLog], ['kept the files of n1, n2 in run']],
    [[{ ...withData, omitted: ['big'] }], ['kept the files of n1 in run, as far as 5 MB allow (--keep-files)']],
    [[{ ...withLog, logs: [{ cutBytes: 1 }] }], ['kept the files of n2 in run, as far as 5 MB allow (--keep-files)']],
    [[unreadable], ['kept the files of n4 in run', 'the files of n4 are incomplete: no access']],
  ])('tells the user which files are incomplete (%#)', (nodes, lines) => {
    expect(describeKept({ limitMb: 5, nodes } as never, 'run')).toEqual(lines);
  });
});

describe('the stacks of servers', () => {
  const stalled = { failures: [{ check: 'progress', kind: '' }] };

  async function stacksOf(
    outcome: object,
    { stalledAtMs, needsRun = false }: { stalledAtMs?: number; needsRun?: boolean } = {},
  ) {
    const stacks = async () => [{ node: 'n1', processes: [{ needsRun }] }];
    const recorder = stackRecorder(scriptedCluster({ cluster: () => ({ stacks }) }).cluster);
    if (stalledAtMs !== undefined) recorder.onStall(stalledAtMs);
    return recorder.finish({
      verdicts: {},
      failures: [],
      startMs: -900,
      lastedMs: 800,
      ...outcome,
    } as unknown as Outcome);
  }

  it.each([
    [stalled, true],
    [{ failures: [{ check: 'deliveries', kind: 'stuck' }] }, true],
    [{ verdicts: { stats: { valid: 'unknown' } } }, true],
    [{ verdicts: { stats: { valid: true } } }, false],
    [{ verdicts: { stats: { valid: 'unknown' } }, failures: [{ check: 'linearizable', kind: '' }] }, false],
    [{ ...stalled, verdicts: { interrupted: {} } }, false],
  ])('are taken only of a run that got stuck: %j', async (outcome, isTaken) => {
    expect((await stacksOf(outcome)) !== null).toBe(isTaken);
  });

  it('are those of the stall, unless a program has to run to print them', async () => {
    expect(await stacksOf(stalled, { stalledAtMs: 500 })).toMatchObject({ atMs: 500 });
    expect(await stacksOf(stalled, { stalledAtMs: 500, needsRun: true })).toMatchObject({
      atMs: 900,
      stalledAtMs: 500,
    });
  });
});
