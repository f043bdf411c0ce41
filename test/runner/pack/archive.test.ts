/** `clew archive`, on stores with made-up secrets. */

// @module-tag posix

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterEach, expect, it, vi } from 'vitest';
import { writeArchive } from '../../../src/runner/pack/archive.ts';
import { dataFile } from '../../../src/store/page-data.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const root = temporaryFolder('archive');
const value = 'MadeUp'.padEnd(36, 'x7Yq2');
const token = `ghp_${value}`;

afterEach(() => void vi.unstubAllEnvs());

it('ordinary passwords are named instead of masked, so archived runs stay as they are', async () => {
  const passwords = { A_PASS: 'process', B_PASS: '000000', C_PASS: 'n1' };
  for (const [name, password] of Object.entries(passwords)) vi.stubEnv(name, password);
  const store = join(root, 'ordinary');
  mkdirSync(store);
  writeFileSync(join(store, 'history.jsonl'), '{"process":0,"node":"n1","time":1000000}');
  const result = await writeArchive({ store, output: `${store}.tgz`, signal: new AbortController().signal });
  expect(result.masked).toEqual([]);
  expect(result.unmasked).toEqual(expect.arrayContaining(Object.keys(passwords)));
});

it('an archive masks text, leaves out what it cannot mask or scan, and follows no link', async () => {
  const files = {
    'test.json': '{}',
    'trace.jsonl': JSON.stringify({ name: `é ${token}` }),
    'n1/data/server.conf': `token = ${token}`,
    'n1/data/snapshot-02:17:00': '\0harmless',
    'n1/data/wal': `\0${value}`,
    'n1/data/tls.key': 'made up',
    'n1/logs/old.log.gz': gzipSync(token),
    'n1/logs/old.zip': 'PK\u0003\u0004',
    'site/steps.js': dataFile('steps', [token]),
    'run.clewpack': 'damaged',
  };
  const [store, nights, output] = [join(root, 'store'), join(root, 'mine.json'), join(root, 'store.tar.gz')];
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(store, name)), { recursive: true });
    writeFileSync(join(store, name), content);
  }
  writeFileSync(nights, JSON.stringify({ reason: token }));
  symlinkSync(nights, join(store, 'link'));
  const { masked, leftOut } = await writeArchive({ store, nights, output, signal: new AbortController().signal });
  expect(masked).toEqual(['store/nights.json', 'store/n1/data/server.conf', 'store/trace.jsonl']);
  expect(leftOut).toHaveLength(6);
  expect((await execa('tar', ['-tzf', output], { lines: true })).stdout.toSorted()).toEqual(
    [...masked, 'store/n1/data/snapshot-02:17:00', 'store/test.json'].toSorted(),
  );
  const content = gunzipSync(readFileSync(output)).toString();
  expect(content).not.toContain('MadeUp');
  expect(content).toContain(`{"name":"é ${'*'.repeat(40)}"}`);
  expect(readFileSync(join(store, 'trace.jsonl'), 'utf8')).toContain(token);
});
