import { appendFile, mkdtemp, readFile, rm, symlink } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { TraceRecord } from '../../src/store/run.ts';
import { readTrace, isNodeRecord, openTrace } from '../../src/store/trace.ts';
import { describeGaps, hasGapBefore } from '../../src/store/trace-bound.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'clew-trace-'));
});
afterEach(async () => {
  await rm(directory, { recursive: true, force: true });
});

const path = (): string => join(directory, 'trace.jsonl');
const probe = (time: number): TraceRecord => ({ time, node: 'n1', kind: 'probe', name: 'term', detail: time });
const all = (): boolean => true;

describe('the trace', () => {
  it('comes back as it was written', async () => {
    const trace = openTrace(directory);
    const records = [probe(-5), probe(0), { time: 7, node: 'n2', kind: 'exit', name: 'SIGKILL' }, probe(3e12)];
    for (const record of records) trace.write(record);
    trace.close();
    expect(await readTrace(path(), all)).toEqual({ records, unreadable: 0 });
  });

  it('is flushed at the latest by a record that comes a second later', async () => {
    const trace = openTrace(directory);
    for (const time of [0, 0.3e9, 0.6e9]) trace.write(probe(time));
    expect((await readTrace(path(), all)).records).toHaveLength(1);
    trace.write(probe(1.2e9));
    expect((await readTrace(path(), all)).records).toHaveLength(4);
    trace.close();
  });

  it('keeps its memory bounded: a simulated second may hold a million records', async () => {
    const trace = openTrace(directory);
    for (let i = 0; i < 5_000; i++) trace.write(probe(i));
    const written = await readFile(path(), 'utf8');
    expect(written.length).toBeGreaterThan(100_000);
    trace.close();
    expect((await readTrace(path(), all)).records).toHaveLength(5_000);
  });

  it.skipIf(!existsSync('/dev/full'))('reports a full disk once, at the end', async () => {
    await symlink('/dev/full', path());
    const trace = openTrace(directory);
    for (let i = 0; i < 5_000; i++) trace.write(probe(i * 1e9));
    expect(() => {
      trace.close();
    }).toThrow(/removed .*trace\.jsonl to make room: no space left/);
    trace.close();
  });

  it('tolerates a cut line, and counts it', async () => {
    const trace = openTrace(directory);
    trace.write(probe(1));
    trace.close();
    await appendFile(path(), '{"time":2,"node":"n1","ki');
    expect(await readTrace(path(), all)).toMatchObject({ records: [probe(1)], unreadable: 1 });
  });

  it('can be read without messages and timers, which are most of it', async () => {
    const trace = openTrace(directory);
    trace.write(probe(1));
    trace.write({ time: 2, node: 'n1', kind: 'send', name: 'AppendEntries' });
    trace.close();
    expect((await readTrace(path(), isNodeRecord)).records).toEqual([probe(1)]);
  });

  it('that was never written is empty', async () => {
    expect(await readTrace(path(), all)).toEqual({ records: [], unreadable: 0 });
  });
});

describe('the trace of a long run', () => {
  const limits = { beginning: 2000, before: 2000, after: 1000, roles: 9000, logs: 500, probes: 500 };
  const at = (second: number, kind: string): TraceRecord => ({ time: second * 1e9, node: 'n1', kind, name: 'n2' });
  type Trace = ReturnType<typeof openTrace>;

  /** A message and a log line in each of 1,000 seconds, and a new term in every tenth. */
  async function record(trace: Trace, onSecond: (second: number) => void = () => undefined) {
    for (let second = 0; second < 1000; second++) {
      for (const kind of ['send', 'log']) trace.write(at(second, kind));
      if (second % 10 === 0) trace.write(probe(second * 1e9));
      onSecond(second);
    }
    trace.close();
    const { records } = await readTrace(path(), all);
    const secondsOf = (kind: string) => records.filter((one) => one.kind === kind).map(({ time }) => time / 1e9);
    return { records, secondsOf };
  }

  it('keeps its beginning, its end and all terms in order, and says what it leaves out', async () => {
    const trace = openTrace(directory, { limits });
    const { records, secondsOf } = await record(trace);
    expect(records).toEqual(records.toSorted((a, b) => a.time - b.time));
    expect(secondsOf('probe')).toHaveLength(100);
    expect(secondsOf('send')).toEqual(expect.arrayContaining([0, 10, 990, 999]));
    expect([5e9, 500e9, 999e9].map((ns) => hasGapBefore(trace.gaps, ns))).toEqual([false, true, false]);
    expect(describeGaps(records.filter(({ kind }) => kind === 'gap'))).toEqual([
      expect.stringMatching(/messages from 1\d s to 98\d s\.$/),
      expect.stringMatching(/logs from 2\d s to 98\d s\.$/),
    ]);
  });

  it.each<[string, number | null, (trace: Trace, second: number) => void]>([
    ['a checker has found during the run', null, (trace) => trace.onViolation()],
    ['a node has reported', null, (trace, second) => trace.write(at(second, 'violation'))],
    ['is known beforehand', 500e9, () => undefined],
  ])('keeps what surrounds the first violation that %s, and stays bounded', async (_, violationNs, report) => {
    const trace = openTrace(directory, { limits, violationNs });
    const { secondsOf } = await record(trace, (second) => {
      if (second >= 500) report(trace, second);
    });
    for (const kind of ['send', 'log'])
      expect(secondsOf(kind).filter((second) => second >= 490 && second < 504)).toHaveLength(14);
    expect((await readFile(path())).length).toBeLessThan(18_000);
  });
});
