import { execFileSync } from 'node:child_process';
import { appendFile, mkdir, mkdtemp, rename, rm, symlink, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RunError, UsageError } from '../../src/core/errors.ts';
import { createRunDirectory, linkLatest, nodeLogFile, runFile } from '../../src/store/layout.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { messagesMax, readRun } from '../../src/store/read.ts';
import { openTrace } from '../../src/store/trace.ts';
import { writeJson } from '../../src/store/write.ts';
import { sampleRun } from '../reports/sample-run.ts';

const sample = sampleRun();
let store = '';
let directory = '';

beforeEach(async () => {
  store = await mkdtemp(join(tmpdir(), 'clew-read-'));
  directory = await createRunDirectory({ store, system: 'raft', seed: 1, startedAt: new Date(0) });
  await writeJson(runFile(directory, 'test'), sample.test);
  const lines = sample.history.slice(0, 200).map((operation) => `${JSON.stringify(operation)}\n`);
  await writeFile(runFile(directory, 'history'), lines.join(''));
  const trace = openTrace(directory);
  for (const record of sample.trace) trace.write(record);
  trace.close();
  if (sample.results !== null) await writeJson(runFile(directory, 'results'), sample.results);
  await linkLatest(store, directory);
});
afterEach(async () => {
  await rm(store, { recursive: true, force: true });
});

describe('reading a run', () => {
  it('returns what was written, also through the link `latest`', async () => {
    const run = await readRun(join(store, 'latest'));
    expect(run.test).toEqual(sample.test);
    expect(run.history).toEqual(sample.history.slice(0, 200));
    expect(run.trace).toEqual(sample.trace);
    expect(run.results).toEqual(sample.results);
    expect(run.notes).toEqual([]);
    expect(run.directory).toMatch(/raft/);
  });

  it('reports no responding node for old runs that did not record it', async () => {
    const { descriptions: _, ...first } = sample.test;
    await writeJson(runFile(directory, 'test'), first);
    const { history } = await readRun(directory);
    expect(history.filter(({ type, node }) => type === 'invoke' && node !== undefined)).not.toEqual([]);
    expect(history.filter(({ type, node }) => type !== 'invoke' && node !== undefined)).toEqual([]);
  });

  it('returns the messages of a run, in order among the nodes’ own records', async () => {
    expect((await readRun(directory)).course).toBeUndefined();
    const message: TraceRecord = { time: 9e12, node: 'n1', kind: 'send', name: 'n2', detail: { type: 'hello' } };
    const timer: TraceRecord = { time: 9e12, node: 'n1', kind: 'timer', name: 'beat' };
    const more = openTrace(directory);
    for (const record of [message, timer, message]) more.write(record);
    more.close();
    const run = await readRun(directory);
    expect(run.course).toEqual([...sample.trace, message, timer, message]);
    expect(run.trace).toEqual(sample.trace);
    const many = openTrace(directory);
    for (let i = 0; i < messagesMax; i++) many.write({ ...message, time: 9e12 + i });
    many.write({ time: 10e12, node: 'n1', kind: 'probe', name: 'role', detail: 'late' });
    many.close();
    // Of a run without a violation, nobody needs them.
    expect((await readRun(directory)).course).toBeUndefined();
    const wrongNs = 9e12 + messagesMax / 2;
    const { course = [] } = await readRun(directory, { wrongAt: () => wrongNs });
    const sent = course.filter(({ kind }) => kind === 'send');
    expect(sent.length).toBeGreaterThan(messagesMax / 4);
    expect(sent.length).toBeLessThanOrEqual(messagesMax);
    expect(sent.some(({ time }) => time === wrongNs)).toBe(true);
    const later = await readRun(directory, { wrongAt: () => 8e12, goesOn: () => true });
    expect(later.course?.filter(({ kind }) => kind === 'send')).toHaveLength(messagesMax);
    expect(course.filter(({ kind }) => kind === 'probe')).toEqual(sample.trace.filter(({ kind }) => kind === 'probe'));
  });

  it('tolerates a run that was killed: no results, and a last line that is cut off', async () => {
    await unlink(runFile(directory, 'results'));
    await appendFile(runFile(directory, 'history'), '{"index":200,"proc');
    const run = await readRun(directory);
    expect(run.history).toHaveLength(200);
    expect(run.results).toBeNull();
    expect(run.notes).toEqual([
      expect.stringMatching(/history\.jsonl:201.*cut off/),
      expect.stringMatching(/results\.json is missing/),
    ]);
  });

  it('tolerates a run that ended before its first operation', async () => {
    await unlink(runFile(directory, 'history'));
    await unlink(runFile(directory, 'trace'));
    const run = await readRun(directory);
    expect([run.history, run.trace]).toEqual([[], []]);
    expect(run.notes).toEqual([expect.stringMatching(/history\.jsonl is missing/)]);
  });

  it('returns the ends of the nodes’ logs, in complete lines', async () => {
    const path = nodeLogFile(directory, 'n2');
    await mkdir(dirname(path));
    await writeFile(path, Array.from({ length: 5_000 }, (_, i) => `line ${String(i)}\n`).join(''));
    const { logs } = await readRun(directory);
    expect(logs).toMatchObject([{ node: 'n2', path: join('n2', 'log.jsonl') }]);
    expect(logs[0]?.tail).toHaveLength(40);
    expect(logs[0]?.tail.at(-1)).toBe('line 4999');
    expect(logs[0]?.tail[0]).toBe('line 4960');

    const long = Array.from({ length: 50 }, (_, i) => `${String(i)} ${'x'.repeat(1_000)}`);
    await writeFile(path, long.join('\n'));
    const [log] = (await readRun(directory)).logs;
    expect(log?.tail.length).toBeGreaterThan(10);
    expect(long.slice(-(log?.tail.length ?? 0))).toEqual(log?.tail);
  });

  it('says what is wrong with a path that is not a run', async () => {
    await expect(readRun(store)).rejects.toThrow(UsageError);
    await expect(readRun(join(store, 'nowhere'))).rejects.toThrow(/no run in .*nowhere: expected .*test\.json/);
  });

  it('names the file that is damaged', async () => {
    for (const [text, problem] of [
      ['{"version":1', /cannot read .*test\.json: /],
      ['[]', /expected version 1, found none/],
      ['{"version":2}', /expected version 1, found 2/],
      ['{"version":1,"system":"raft"}', /missing runId, startedAt/],
    ] as const) {
      await writeFile(runFile(directory, 'test'), text);
      await expect(readRun(directory)).rejects.toThrow(RunError);
      await expect(readRun(directory)).rejects.toThrow(problem);
    }
  });
});

describe('an untrusted run directory', () => {
  const files = ['test.json', 'history.jsonl', 'trace.jsonl', 'results.json', 'explanation.json', 'n1/log.jsonl'];

  it.each(files)('can not make a report wait for a pipe in place of %s', { tags: ['posix'] }, async (file) => {
    await rm(join(directory, file), { force: true });
    await mkdir(dirname(join(directory, file)), { recursive: true });
    execFileSync('mkfifo', [join(directory, file)]);
    await expect(readRun(directory)).rejects.toThrow(`${file}: expected a plain file`);
  });

  it.each(files)(
    'can not show a file of this machine by a link in place of %s',
    { tags: ['symlinks'] },
    async (file) => {
      const secret = join(store, 'secret');
      await writeFile(secret, 'a password');
      await rm(join(directory, file), { force: true });
      await mkdir(dirname(join(directory, file)), { recursive: true });
      await symlink(secret, join(directory, file));
      await expect(readRun(directory)).rejects.toThrow(`${file}: it is a link to a file outside`);
    },
  );

  it(
    'can not do so by a linked folder of a node either, but may link to a file of its own',
    { tags: ['symlinks'] },
    async () => {
      await mkdir(join(store, 'private'));
      await writeFile(join(store, 'private/log.jsonl'), 'a password');
      await symlink(join(store, 'private'), join(directory, 'n2'));
      await expect(readRun(directory)).rejects.toThrow(UsageError);
      await unlink(join(directory, 'n2'));
      await rename(runFile(directory, 'history'), join(directory, 'other'));
      await symlink('other', runFile(directory, 'history'));
      expect((await readRun(directory)).history).toHaveLength(200);
    },
  );
});
