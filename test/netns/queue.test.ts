/** A worker joins a Redis at another address than loopback only if that Redis demands a password. */

import { execa } from 'execa';
import { expect, it } from 'vitest';
import { main } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const cwd = temporaryFolder('queue');

/** The address exists only in the test's own namespace, whose processes end with the script. */
const script = `PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; ip address add 10.99.0.1/32 dev lo
redis-server --protected-mode no --save '' --requirepass "$1" >/dev/null &
until redis-cli ping >/dev/null 2>&1; do sleep 0.05; done
shift; "$@"`;

it.each([
  ['', 'redis://10.99.0.1', 'has no password'],
  ['', 'redis://:guess@10.99.0.1', 'needs no password'],
  ['right', 'redis://:right@10.99.0.1', 'redis://10.99.0.1'],
])('with the password "%s", work %s says "%s"', async (password, url, said) => {
  const namespaces = ['-rnpf', '--kill-child', 'sh', '-ec', script, 'sh', password];
  const worker = execa('unshare', [...namespaces, process.execPath, main, 'work', url, '--jobs', '1'], {
    cwd,
    all: true,
    reject: false,
  });
  const line = String((await worker.iterable({ from: 'all' }).next()).value);
  worker.kill('SIGKILL');
  expect(line).toContain(said);
  expect(line.startsWith('clew:')).toBe(password === '');
});
