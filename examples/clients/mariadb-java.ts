/**
 * MariaDB at repeatable read, with its clients in Java. It loses updates unless you pass `--set snapshot=ON`. On Debian:
 * `apt-get install mariadb-server default-jdk libmariadb-java libgoogle-gson-java`.
 */

import { clientProgram, defineSystem } from 'clew/system';

const classPath = '/usr/share/java/gson.jar:/usr/share/java/mariadb-java-client.jar';

export const system = defineSystem({
  name: 'mariadb-java',
  workloads: ['txn-list-append'],
  recognizableValues: true,
  consistency: 'snapshot-isolation',
  sizes: [1],
  paths: ['/usr/sbin'],
  prepare: ({ directory }) => [
    { unprivileged: true, command: ['mariadb-install-db', '--no-defaults', `--datadir=${directory}/data`] },
  ],
  run: ({ directory, settings }) => ({
    unprivileged: true,
    command: [
      ...['mariadbd', '--no-defaults', `--datadir=${directory}/data`, '--socket=socket', '--skip-name-resolve'],
      ...['--skip-grant-tables', `--loose-innodb-snapshot-isolation=${settings['snapshot'] === 'ON' ? 'ON' : 'OFF'}`],
    ],
  }),
  port: 3306,
  client: clientProgram({ command: ['java', '-cp', classPath, 'JdbcClient.java'], cwd: import.meta.dirname }),
});
