import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clew, main } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('existing');

describe('a cluster that exists already', { tags: ['posix'] }, () => {
  const values = new Map<string, unknown>();
  const server = createServer((request, response) => {
    const [f, key, value, to] = JSON.parse(decodeURIComponent(request.url?.slice(1) ?? '')) as [
      string,
      string,
      unknown,
      unknown,
    ];
    const before = values.get(key) ?? null;
    if (f === 'reset') values.clear();
    if (f === 'write' || (f === 'cas' && before === value)) values.set(key, f === 'cas' ? to : value);
    response.end(JSON.stringify(f === 'cas' ? before === value : before));
  });
  let words: readonly string[] = [];
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    writeFileSync(
      join(folder, 'db.mjs'),
      `const ask = (host, ...call) => fetch('http://' + host + '/' + encodeURIComponent(JSON.stringify(call))).then((r) => r.json());
      const touch = (file) => ({ command: ['touch', file] });
      export const system = {
        name: 'db', description: 'runs already', workloads: ['register'], survives: ['kill', 'drain', 'hang'], answersWithinS: 60, connectsWithinS: 60,
        run: () => touch('started'), prepare: () => [touch('started')],
        ready: ({ host }) => ask(host, 'read'),
        reset: ([{ host }]) => ask(host, 'reset'),
        client: ({ host }) => Object.fromEntries(['read', 'write', 'cas'].map((f) => [f, (...args) => ask(host, f, ...args)])),
        faultCommands: {
          drain: { start: ({ name }) => ['touch', 'drained-' + name], stop: ({ name }) => ['mv', 'drained-' + name, 'back'] },
          hang: { start: () => ['sh', '-c', 'touch hung; exec sleep 600'], stop: () => ['mv', 'hung', 'undone'] },
        },
      };`,
    );
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    words = [
      'test',
      './db.mjs',
      '--cluster',
      'existing',
      '--hosts',
      host,
      '--seed',
      '1',
      '--rate',
      '20',
      '--fault-interval',
      '1',
    ];
  });
  afterAll(() => void server.close());

  it('is reset, and tested under the faults of its definition; nothing is started', async () => {
    for (let i = 0; i < 100; i++) values.set(`k${i}`, 'from an earlier run');
    const { code, stdout, stderr } = await clew(
      [...words, '--faults', 'drain', '--time-limit', '4'],
      {},
      undefined,
      folder,
    );
    // A busy machine may leave the run without a verdict.
    expect([0, 2], `${stdout}\n${stderr}`).toContain(code);
    expect([...values.values()]).not.toContain('from an earlier run');
    expect(readFileSync(join(folder, 'store/latest/history.jsonl'), 'utf8')).toContain('ran the commands');
    expect(['back', 'drained-n1', 'started'].filter((file) => existsSync(join(folder, file)))).toEqual(['back']);
  });

  it('can not have its servers killed', async () => {
    const { code, stderr } = await clew([...words, '--faults', 'kill'], {}, undefined, folder);
    expect([code, stderr]).toEqual([254, expect.stringContaining('except by the "faultCommands" of the definition')]);
  });

  it('has its fault undone after kill -9 of Clew', async () => {
    const run = execa(process.execPath, [main, ...words, '--faults', 'hang', '--time-limit', '600'], {
      cwd: folder,
      reject: false,
      env: { TMPDIR: folder },
    });
    const exists = (file: string) => expect.poll(() => existsSync(join(folder, file)), { timeout: 100_000 }).toBe(true);
    await exists('hung').finally(() => run.kill('SIGKILL'));
    await run;
    await exists('undone');
  });
});
