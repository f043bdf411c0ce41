/** A worker joins a queue at another address than loopback only if its server demands a password. */

import { globSync } from 'node:fs';
import { dirname } from 'node:path';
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

async function firstLine(server: string, setting: string, url: string): Promise<string> {
  const namespaces = ['-rnpf', '--kill-child', 'sh', '-ec', server, 'sh', setting];
  const worker = execa('unshare', [...namespaces, process.execPath, main, 'work', url, '--jobs', '1'], {
    cwd,
    all: true,
    reject: false,
  });
  const line = String((await worker.iterable({ from: 'all' }).next()).value);
  worker.kill('SIGKILL');
  return line;
}

it.each([
  ['', 'redis://10.99.0.1', 'has no password'],
  ['', 'redis://:guess@10.99.0.1', 'needs no password'],
  ['right', 'redis://:right@10.99.0.1', 'redis://10.99.0.1'],
])('with the password "%s", work %s says "%s"', async (password, url, said) => {
  const line = await firstLine(script, password, url);
  expect(line).toContain(said);
  expect(line.startsWith('clew:')).toBe(password === '');
});

const [initdb] = globSync('/usr/lib/postgresql/*/bin/initdb');

/** PostgreSQL refuses to run as root. */
const postgresScript = `PATH=$PATH:/usr/sbin:/sbin:${dirname(initdb ?? '')}; ip link set lo up; ip address add 10.99.0.1/32 dev lo
as_user='unshare --map-user=1 --map-group=1'; echo right >password
$as_user initdb --no-sync -U clew --pwfile=password -D "$1" >/dev/null 2>&1
echo "host all all all $1" >"$1/pg_hba.conf"
$as_user pg_ctl -D "$1" -l "$1.log" -o "-h 10.99.0.1 -k ''" start >/dev/null
shift; "$@"`;

it.runIf(initdb !== undefined).each([
  ['trust', /^clew: .* needs no password/],
  ['scram-sha-256', /^(?!clew:).*postgres:\/\/10\.99\.0\.1/],
])('work probes a PostgreSQL with the method %s', async (method, said) => {
  expect(await firstLine(postgresScript, method, 'postgres://clew:right@10.99.0.1/postgres')).toMatch(said);
});
