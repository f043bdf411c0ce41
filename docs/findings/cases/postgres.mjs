import { execFileSync } from 'node:child_process';
import { chmodSync, globSync } from 'node:fs';
import { newFolder } from './programs.mjs';
import { freePort, host } from './servers.mjs';

/** A real PostgreSQL on loopback, which ends with this process. */
export async function startPostgres() {
  const folder = newFolder();
  const port = await freePort();
  chmodSync(folder, 0o777);
  // PostgreSQL refuses to run as root.
  const user = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};
  const [control = 'pg_ctl'] = globSync('/usr/lib/postgresql/*/bin/pg_ctl');
  const postgres = (...words) => execFileSync(control, ['-D', 'data', ...words], { cwd: folder, ...user });
  postgres('init', '-o', '--auth=trust --username=postgres --no-sync');
  postgres('start', '-l', 'log', '-o', `-h ${host} -p ${port} -k ${folder}`);
  process.prependListener('exit', () => postgres('stop', '-m', 'immediate'));
  return { host, port };
}
