import { describe, expect, it } from 'vitest';
import { neverChecked } from '../../../checkers/checks.ts';
import { describeSkipped } from '../../../reports/format/checks.ts';
import { faultStartsWatch } from '../../../src/runner/watch/fault-starts.ts';
import { runScript, type Script } from '../scripted-cluster.ts';

const withLeader: Script = { status: ({ node }) => ({ role: node === 'n1' ? 'leader' : 'follower' }) };
const kill = (nodes: readonly string[], s: number) => ({ kind: 'kill', nodes, s, forS: 0.6 });

async function rowsOf(script: Script) {
  const { checks } = await runScript(script);
  const rows = checks.filter(({ kind, name }) => kind === 'fault' && name.includes(':'));
  return { rows, filled: rows.flatMap(({ name, status }) => (status === 'passed' ? name : [])) };
}

describe('the table of a run', () => {
  it('has a row filled by each fault, and its empty rows share a line', async () => {
    const { rows, filled } = await rowsOf({ ...withLeader, faults: [kill(['n1'], 2)] });
    expect(filled).toEqual(['kill:leader']);
    expect(describeSkipped(neverChecked(rows))).toEqual([
      'faults kill:one, kill:all: none took effect there while the system was in use',
    ]);
    expect(rows.some(({ isRequired }) => isRequired)).toBe(false);
  });

  it('has no row for a leader unless a node has led', async () => {
    const { rows, filled } = await rowsOf({ faults: [kill(['n1'], 1), kill(['n1', 'n2', 'n3'], 3)] });
    expect([filled, rows.length]).toEqual([['kill:one', 'kill:all'], 2]);
  });

  it('does not count a fault that began while no call was served', async () => {
    const serve: Script['serve'] = ({ s }) => (s > 2 && s < 4 ? 'refuse' : undefined);
    const { filled } = await rowsOf({ ...withLeader, serve, faults: [kill(['n2'], 1), kill(['n1'], 3.5)] });
    expect(filled).toEqual(['kill:one']);
  });

  it('has no crash of all nodes if the definition limits its crashes', async () => {
    const { rows } = await rowsOf({ fields: { crashesAtOnce: 1 }, faults: [kill(['n1'], 1)] });
    expect(rows.map(({ name }) => name)).toEqual(['kill:one']);
  });
});

describe('a clock fault lacks a lease', () => {
  function watch() {
    let nowMs = 0;
    const run = { plan: { course: { kind: 'drawn', nemesis: 'timed', rate: 100 } }, time: { nowMs: () => nowMs } };
    const starts = faultStartsWatch(run as never, { groups: [] } as never);
    const record = (type: 'invoke' | 'ok', f: string, value: object | null, atMs: number): boolean => {
      nowMs = atMs;
      starts.onOperation?.({ process: 0, index: 0, time: 1e6 * atMs, type, f, value } as never);
      return starts.now().lacksLease;
    };
    return record;
  }

  it('never in a workload without leases', () => {
    const record = watch();
    expect([record('invoke', 'write', { a: 1 }, 0), record('ok', 'write', null, 1)]).toEqual([false, false]);
  });

  it('before it is granted, and after its release', () => {
    const record = watch();
    const acquiring = [record('invoke', 'acquire', { leaseMs: 800 }, 0), record('ok', 'acquire', null, 10)];
    expect([...acquiring, record('invoke', 'release', null, 20)]).toEqual([true, false, true]);
  });

  it('in the second half of its time', () => {
    const record = watch();
    record('invoke', 'acquire', { leaseMs: 800 }, 0);
    record('ok', 'acquire', null, 10);
    expect([record('invoke', 'read', null, 400), record('ok', 'read', null, 420)]).toEqual([false, true]);
  });
});
