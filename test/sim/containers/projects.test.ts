/**
 * Compose projects in the simulator, through the command line. They need the program compose, and no engine.
 * @module-tag long
 */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { canSimulateProjects, idle, shell, writeProject } from '../../compose/projects.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { saveBusybox } from './archives.ts';
import { searchSeeds } from '../../seeds.ts';

const home = temporaryFolder('containers');
const archive = join(home, 'busybox.tar');
const once = 'test compose.yml --cluster sim --faults none --time-limit 1 --seed 1';

const project = (name: string, compose: object, files: Readonly<Record<string, string>> = {}) =>
  writeProject(join(home, name), { compose, files }, { CLEW_IMAGES: archive });

/** With a compose that prints the file as it is. That is faster, and the older `docker-compose` lacks some fields. */
function verbatimProject(name: string, compose: object) {
  const { folder, read, run } = project(name, compose, { 'bin/docker': '#!/bin/sh\ncat "${3:-$0}"' });
  return { read, run: (line: string) => run(line, { PATH: `${folder}/bin:${process.env['PATH']}` }) };
}

/** Commands, and what they print in the service `tests` below. */
const facts = {
  'id -u; id -g; echo $HOME; pwd; hostname': '7 8 /home/app /work box',
  'cat /proc/1/comm; kill 1; ulimit -n': 'sleep 4321',
  [`ls /usr ${home} 2>&1 | grep -c 'No such'`]: '2',
  'cat /deep/shared/job /run/secrets/word': 'migrated secret',
  'cd /deep/shared; /bin/pwd -P; cd -P ..; /bin/pwd -P': '/deep/shared /deep',
  'cat /deep/shared/web-1 /deep/shared/web-2': '40 40',
  'touch /project/new': 'touch: /project/new: Read-only file system',
  'cat /project/data/file': 'changed',
  'touch /scratch/a; stat -fc %T /scratch; ln /scratch/a /tmp/a': 'tmpfs ln: /tmp/a: Invalid cross-device link',
  'nslookup -type=a web | grep -c ^Name; wget -qO- http://web/job': '2 migrated',
  'wc -l </deep/shared/starts': '3',
};

describe.runIf(canSimulateProjects)('a simulated compose project', () => {
  beforeAll(async () => {
    execFileSync('gcc', ['-static', '-o', join(home, 'mapped'), resolve(import.meta.dirname, 'mapped.c')]);
    await saveBusybox(archive, [
      { name: 'bin/mapped', mode: 0o755, content: readFileSync(join(home, 'mapped')) },
      { name: 'etc/own', type: 'directory', mode: 0o750 },
    ]);
  });

  it('has the users, mounts, names and order of starts that it has on Docker, and replays exactly', async () => {
    const services = {
      job: {
        ...shell('echo >>/v/starts; [ $(wc -l </v/starts) = 3 ] && echo migrated >/v/job && echo changed >/data/file'),
        restart: 'on-failure',
        volumes: ['shared:/v', './data:/data'],
      },
      web: {
        ...shell('mapped /www/counter >/www/$HOSTNAME; httpd -f -h /www'),
        deploy: { replicas: 2 },
        volumes: ['shared:/www'],
        healthcheck: { test: 'wget -qO- http://127.0.0.1/job' },
        depends_on: { job: { condition: 'service_completed_successfully' } },
      },
      tests: {
        ...idle,
        user: 'app',
        hostname: 'box',
        working_dir: '/work',
        ulimits: { nofile: 4321 },
        tmpfs: '/scratch',
        secrets: ['word'],
        volumes: ['shared:/deep/shared', '.:/project:ro'],
        labels: { 'clew.test': 'sh /project/facts.sh' },
      },
    };
    const script = Object.keys(facts)
      .map((command) => `echo $({ ${command}; } 2>&1)\n`)
      .join('');
    const compose = { services, volumes: { shared: null }, secrets: { word: { file: './word' } } };
    const { run, read } = project('facts', compose, {
      'facts.sh': `${script}sleep 1`,
      word: 'secret',
      'data/file': 'original',
    });
    expect(await run(once)).toMatchObject({ code: 0 });
    const expected = Object.values(facts);
    expect(read('store/latest/services/tests.log').split('\n').slice(0, expected.length)).toEqual(expected);
    expect(read('data/file')).toBe('original');
    // With another variable, the project is read again, now with the store in it.
    const { text } = await run('replay store/latest', { AGAIN: '1' });
    expect(text).toContain('the same run, event by event');
    expect(text).not.toContain('this replay may');
    expect(read('store/latest/schedule.json')).toContain('"image busybox": "sha256:');

    const disk = join(home, 'disk');
    expect((await run(`debug store/latest --at 0.5 --disk ${disk}`)).text).toContain('the same run, event by event');
    expect(readFileSync(join(disk, 'web-1/www/job'), 'utf8')).toBe('migrated\n');
    expect(existsSync(join(disk, 'web-1/bin/mapped'))).toBe(false);
  });

  it('runs templates after the signal, and judges their assertions and whether they did anything', async () => {
    const output = '>>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl';
    const assertion = {
      antithesis_assert: { assert_type: 'always', message: 'sums agree', condition: false, hit: true },
    };
    const tests = {
      ...shell(
        `sleep 9; touch /ready; echo '{"antithesis_setup":{"status":"complete"}}' ${output}; sleep 9; rm /ready; sleep 999`,
      ),
      volumes: ['./templates:/opt/antithesis/test/v1'],
    };
    const { run } = project(
      'templates',
      { services: { server: idle, tests } },
      {
        'templates/a/singleton_driver_assert': `#!/bin/sh\necho '${JSON.stringify(assertion)}' ${output}`,
        'templates/b/first_ready': '#!/bin/sh\ncp /ready /first',
        'templates/b/serial_driver_alone': '#!/bin/sh\ncat /first && mkdir /lock && sleep 0.3 && rmdir /lock',
      },
    );
    const idling = await run(once);
    expect(idling.text).toContain('none of them');
    expect(idling.code).toBe(2);
    expect((await run(once.replace('--seed 1', '--seed 2'))).text).toContain(
      'sums agree: the assertion is false on tests',
    );
  });

  it('follows Docker in aliases, health checks, optional jobs, variables and volumes', async () => {
    const server = (network: string) => ({
      // As in official images, a temporary server passes the health check.
      ...shell(`echo ${network} >/v/${network}; sleep 3; httpd -f -h /etc`),
      healthcheck: { test: 'true', interval: '5s' },
      networks: { [network]: { aliases: ['db'] } },
      volumes: ['first:/v'],
    });
    const tests = {
      ...shell(
        'echo $(wget -qO- http://db/hostname; nslookup -type=a db | grep -c ^Name; cat /v/*; stat -c %a /etc/own /new) ${OF_IMAGE-unset}; sleep 999',
      ),
      networks: { b: null },
      environment: { OF_IMAGE: null },
      volumes: ['second:/v'],
      tmpfs: ['/etc/own', '/new'],
      depends_on: {
        right: { condition: 'service_healthy' },
        job: { condition: 'service_completed_successfully', required: false },
      },
      labels: { 'clew.test': 'sleep 0.5' },
    };
    const services = { left: server('a'), right: server('b'), job: shell('exit 3'), tests };
    const volumes = { first: { name: 'one' }, second: { name: 'one', external: true } };
    const { run, read } = verbatimProject('differences', { services, volumes });
    expect(await run(once)).toMatchObject({ code: 0 });
    expect(read('store/latest/services/tests.log')).toContain('right 1 a b 750 1777 unset\n');
  });

  it.each([
    ['loses the unsynced data of its only running writer', 'cat /v/job', 0, 'job synced 20'],
    ['has no verdict with two running writers', 'touch /v/other', 2, 'job synced lost 40'],
  ])('a power cut on a shared volume %s', async (_name, other, code, kept) => {
    const common = { volumes: ['data:/v'], depends_on: { job: { condition: 'service_completed_successfully' } } };
    // The job leaves 20 in the mapped counter, and db adds 20.
    const write = 'sleep 1; echo synced >/v/db; sync; echo lost >>/v/db; mapped /v/counter';
    const show = 'echo kept $(cat /v/job /v/db; od -An -td4 -N4 /v/counter)';
    const services = {
      job: { ...shell('echo job >/v/job; mapped /v/counter'), volumes: common.volumes },
      db: { ...shell(`if [ -e /v/db ]; then ${show} >/v/result; else ${write}; fi; sleep 999`), ...common },
      tests: { ...idle, ...common, labels: { 'clew.test': `${other}; cat /v/result; sleep 1` } },
    };
    const { run, read } = verbatimProject(`power-${code}`, { services, volumes: { data: null } });
    // A cut that tears may keep some of the unsynced data.
    const result = await searchSeeds(
      { first: 2, count: 12 },
      (seed) =>
        run(
          `test compose.yml --cluster sim --world plain --seed ${seed} --faults power --fault-interval 5 --time-limit 15`,
        ),
      () => read('store/latest/services/tests.log').includes(`kept ${kept}\n`),
    );
    expect(result).toMatchObject({ code });
    expect(read('store/latest/history.jsonl').includes('db shared /v with another writer')).toBe(code === 2);
  });

  it('a campaign has no verdict if its disk faults reach no data', async () => {
    const db = { ...shell('echo >/v/db; sleep 999'), volumes: ['data:/v'] };
    const tests = { ...idle, volumes: ['data:/v'], labels: { 'clew.test': 'echo >/v/tests; sleep 1' } };
    const { run } = verbatimProject('disk', { services: { db, tests }, volumes: { data: null } });
    const { code, text } = await run('fuzz compose.yml --faults disk --seeds 1 --jobs 1');
    expect(text).toContain('db shared /v with another writer, so the fault reached no data');
    expect(code).toBe(2);
  });

  it('names the service whose start hangs, with its log', { tags: ['exhaustive'] }, async () => {
    const db = { ...shell('echo waiting for a lock; sleep 999'), healthcheck: { test: 'false', interval: '1s' } };
    const { run } = project('hangs', { services: { db, tests: { ...idle, labels: { 'clew.test': 'true' } } } });
    expect((await run(once)).text).toMatch(/the service db was not healthy after \d+ s .*: waiting for a lock/);
  });

  it('begins after an expensive first start, and says how to name a test', { tags: ['exhaustive'] }, async () => {
    const db = {
      ...shell(
        'trap exit TERM; [ -e /data/done ] || for i in $(seq 4000); do read -t 0.001; done; echo start >>/data/done; httpd -h /data; sleep 999 & wait',
      ),
      stdin_open: true,
      volumes: ['/data'],
      healthcheck: { test: 'wget -qO- http://127.0.0.1/done' },
    };
    const definition = `import { clientProgram, defineSystem } from 'clew/system';
      export const system = defineSystem({ name: 'cached', workloads: ['unique-ids'], port: 80,
        compose: { file: 'compose.yml', nodes: ['db'] },
        client: clientProgram({ command: ['/bin/busybox', 'sh', 'client.sh'], cwd: import.meta.dirname }) });`;
    const client = String.raw`echo '{"methods": ["generate"]}'; starts=$(busybox wget -qO- http://db/done | busybox wc -l)
      while IFS=:, read _ id _; do echo "{\"id\": $id, \"type\": \"ok\", \"value\": \"$id after $starts starts\"}"; done`;
    const { run, read } = project('cached', { services: { db } }, { 'db.mjs': definition, 'client.sh': client });
    expect(await run(once.replace('compose.yml', './db.mjs'))).toMatchObject({ code: 0 });
    expect(read('store/latest/history.jsonl')).toContain('after 2 starts');
    expect((await run(once)).text).toContain('labels: { clew.test: pytest }');
  });
});
