/**
 * A command replaces only files that Clew has written, and no complete one by a partial one.
 * @module-tag long
 * @module-tag posix
 */

import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { checkOperations, models } from '../../src/public/check.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { clew } from './clew.ts';

const folder = temporaryFolder('output-files');
const run = (line: string) => clew(line.split(' '), {}, undefined, folder);
const read = (name: string): string => readFileSync(join(folder, name), 'latin1');
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text, 'latin1');

const server = `import { createServer } from 'node:http';
const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1', async () => {
  for (const path of process.argv.slice(2)) await fetch('http://127.0.0.1:' + server.address().port + path);
  process.exit(process.argv.includes('/fails') ? 1 : 0);
});`;
const record = (out: string, paths: string): string => `record --out ${out} -- node server.mjs ${paths}`;

beforeAll(async () => {
  write('server.mjs', server);
  const { code } = await run('test raft --mutant stale-read --cluster sim --seed 1 --fail-fast --runs 50');
  expect(code).toBe(1);
  execFileSync('tar', ['-czf', 'by-tar', 'store'], { cwd: folder });
});

const check = 'check store/latest/history.jsonl --model register';

it.each([
  ['a.html', `${check} --report a.html`, () => '<!doctype html>\n<html lang="en"><head><title>Mine</title>'],
  ['a.jsonl', `${check} --failing a.jsonl`, () => read('store/latest/history.jsonl')],
  ['a.har', record('a.har', '/one'), () => '{"log": {"version": "1.2", "creator": {"name": "Firefox"}}}'],
  ['a.tar.gz', 'archive store --output a.tar.gz', () => read('by-tar')],
  ['a.clewpack', 'pack store/latest --output a.clewpack', () => 'notes'],
])('%s is kept if it is of the user, and replaced if it is empty or of Clew', async (name, line, content) => {
  write(name, content());
  expect(await run(line)).toMatchObject({
    code: 254,
    stderr: expect.stringContaining('that Clew has written') as string,
  });
  expect(read(name)).toBe(content());
  write(name, '');
  for (let times = 0; times < 2; times++) {
    const { code, stderr } = await run(line);
    expect(code, stderr).toBeLessThan(2);
    expect(read(name)).not.toBe('');
  }
});

it('a report may go to a device', async () => {
  expect((await run(`${check} --report /dev/null`)).code).toBe(1);
  expect(statSync('/dev/null').isCharacterDevice()).toBe(true);
});

it("the library's page replaces no file of the user", async () => {
  const writing = checkOperations([], models.register).writePage(join(folder, 'server.mjs'));
  await expect(writing).rejects.toThrow('is not a report that Clew has written');
  expect(read('server.mjs')).toBe(server);
});

describe('a recording', () => {
  it('is readable only by its owner, whatever file was there', async () => {
    writeFileSync(join(folder, 'b.har'), '', { mode: 0o644 });
    await run(record('b.har', '/one'));
    expect(statSync(join(folder, 'b.har')).mode & 0o777).toBe(0o600);
  });

  it('of a command that fails leaves the earlier one', async () => {
    await run(record('c.har', '/one /two'));
    const complete = read('c.har');
    expect(await run(record('c.har', '/fails'))).toMatchObject({ code: 1 });
    expect(read('c.har')).toBe(complete);
    expect(read('c.partial.har')).toContain('/fails');
  });
});
