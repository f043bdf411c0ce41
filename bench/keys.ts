/**
 * Peak memory and CPU time of `clew check` on a history with one write to each of very many keys. Needs GNU time.
 *
 *     npm run bench -- keys [keys] [options of clew check]
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const [count = '1000000', ...given] = process.argv.slice(2);
const keys = Number(count);
const options = given.length === 0 ? ['--model', 'kv'] : given;
const batch = 10_000;

const folder = mkdtempSync(join(tmpdir(), 'clew-keys-'));
try {
  const history = join(folder, 'history.jsonl');
  const call = (f: string, key: number): string =>
    ['invoke', 'ok'].map((type) => `{"process":0,"type":"${type}","f":"${f}","key":"k${key}","value":1}\n`).join('');
  for (let from = 0; from < keys; from += batch) {
    appendFileSync(
      history,
      Array.from({ length: Math.min(batch, keys - from) }, (_, i) => call('write', from + i)).join(''),
    );
  }
  // A history without a read gets no verdict.
  appendFileSync(history, call('read', 0));
  const clew = resolve(import.meta.dirname, '../src/cli/clew.mjs');
  const check = [process.execPath, clew, 'check', history, '--time-budget', '600', ...options];
  const { status, stdout, stderr, error } = spawnSync('/usr/bin/time', ['-f', '%M %U %S', ...check], {
    encoding: 'utf8',
  });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`clew check ended with ${status}, expected a valid history:\n${stdout}${stderr}`);
  const [kibibytes = NaN, user = NaN, system = NaN] = (stderr.trim().split('\n').at(-1) ?? '').split(' ').map(Number);
  const megabytes = Math.round((kibibytes * 1024) / 1e6);
  console.log(
    `${keys} keys, ${options.join(' ')}: ${megabytes} MB at the peak, ${(user + system).toFixed(1)} s of CPU time`,
  );
} finally {
  rmSync(folder, { recursive: true, force: true });
}
