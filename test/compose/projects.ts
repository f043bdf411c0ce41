/** Small compose projects on BusyBox, each in a correct and a broken version, and a way to run them. */

import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../src/core/errors.ts';
import { clew } from '../cli/clew.ts';
import { canSimulate } from '../sim/linux/compile.ts';

const check = 'test -x /bin/busybox && ! ldd /bin/busybox && { command -v docker-compose || docker compose version; }';
export const canSimulateProjects = canSimulate && attempt(() => execSync(check, { stdio: 'pipe' }).length > 0, false);

type Texts = Readonly<Record<string, string>>;

export interface Project {
  readonly compose: object;
  readonly files?: Texts;
}

/** In `env`, `CLEW_IMAGES` names an archive of `saveBusybox`. */
export function writeProject(folder: string, { compose, files }: Project, env: Texts) {
  for (const [path, text] of Object.entries({ 'compose.yml': JSON.stringify(compose), '.git': '', ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: 0o755 });
  }
  return {
    folder,
    read: (path: string) => readFileSync(join(folder, path), 'utf8'),
    async run(line: string, more: Texts = {}) {
      const { code, stdout, stderr } = await clew(line.split(' '), { ...env, ...more }, undefined, folder);
      return { code, text: `${stdout}\n${stderr}`.replaceAll(/\s+/g, ' ') };
    },
  };
}

const image = 'busybox';
export const idle = { image, command: 'sleep infinity' };
export const shell = (script: string) => ({ image, command: ['sh', '-c', script.replaceAll('$', () => '$$')] });

const serve = 'exec httpd -f -h /etc';
export const get = 'wget -qO- http://web/hostname';

/** A command that declares an `Always`, or evaluates it if there is a `condition`. */
export function always(message: string, condition?: boolean): string {
  const fields = {
    assert_type: 'always',
    must_hit: true,
    message,
    hit: condition !== undefined,
    condition: condition ?? false,
  };
  return `echo '${JSON.stringify({ antithesis_assert: fields })}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT`;
}

/** A web server and one test template. `tests` has further fields for the service of the tests. */
export function templateProject(scripts: Texts, services: object = {}, tests: object = {}): Project {
  const own = {
    ...idle,
    depends_on: ['web'],
    volumes: ['./main:/opt/antithesis/test/v1/main:ro'],
    labels: { 'clew.timeout': '5', 'clew.recovery': '2' },
    ...tests,
  };
  return {
    compose: { services: { web: shell(serve), tests: own, ...services }, networks: { default: { internal: true } } },
    files: Object.fromEntries(
      Object.entries(scripts).map(([name, script]) => [`main/${name}`, `#!/bin/sh\n${script}\n`]),
    ),
  };
}

export interface ProjectPair {
  readonly project: (isBroken: boolean) => Project;
  /** For `clew test compose.yml`. */
  readonly options: string;
  /** The exit code and some of the output for the broken version. The correct one exits with 0. */
  readonly code: 1 | 2;
  readonly text: string;
}

const noFaults = '--faults none --time-limit 1 --seed 1';
const kills = (service: string): string => `--faults kill:${service} --fault-interval 1 --time-limit 5 --seed 1`;
const withWorker = (worker: object): Project => templateProject({ singleton_driver_get: get }, { worker });

export const projectPairs = {
  'a driver that never ends': {
    project: (isBroken) => templateProject({ anytime_get: get, singleton_driver_wait: `sleep ${isBroken ? 99 : 2}` }),
    options: noFaults,
    code: 2,
    text: 'did not end within 5 s',
  },
  'an Always that is never evaluated': {
    project: (isBroken) =>
      templateProject({
        singleton_driver_get: `${always('the name is right')}; ${get}${isBroken ? '.old' : ''} && ${always('the name is right', true)}; true`,
      }),
    options: noFaults,
    code: 2,
    text: 'the name is right',
  },
  'a failed assertion of a user who sets the mode of its file': {
    project: (isBroken) =>
      templateProject(
        {
          singleton_driver_get: `${get}; ${always('sums agree')}; chmod 644 $ANTITHESIS_SDK_LOCAL_OUTPUT && ${always('sums agree', !isBroken)}; true`,
        },
        {},
        { user: '7' },
      ),
    options: noFaults,
    code: 1,
    text: 'sums agree: the assertion is false',
  },
  'a restart loop after a kill': {
    project: (isBroken) =>
      withWorker({ ...shell(`mkdir /pid && ${serve}; ${isBroken ? '' : 'rmdir /pid;'} exit 4`), restart: 'always' }),
    options: kills('worker'),
    code: 1,
    text: 'worker crashed: it still exits with code 4',
  },
  'a crash that a restart policy hides': {
    project: (isBroken) =>
      withWorker({
        ...shell(
          `mkdir /once || ${serve}; httpd -h /etc; sleep 1.5; ${isBroken ? 'echo "panic: nil map"; echo; echo "goroutine 1 [running]:"; exit 2' : 'exit 0'}`,
        ),
        restart: 'always',
      }),
    options: '--faults none --time-limit 3 --seed 1',
    code: 2,
    text: 'worker crashed with code 2, which only its restart policy excuses',
  },
  'a shutdown that outlasts its stop_grace_period': {
    project: (isBroken) =>
      withWorker({
        ...shell(`trap 'sleep 1; rmdir /lock; exit' TERM; mkdir /lock || exit 4; httpd -f -h /etc & wait`),
        stop_grace_period: isBroken ? '100ms' : '1m',
      }),
    options: '--faults kill:shutdown:worker --fault-interval 3 --time-limit 6 --seed 1',
    code: 1,
    text: 'code 4',
  },
  'a restart loop of a service that faults spare': {
    project: (isBroken) =>
      withWorker({ ...shell(`exit ${isBroken ? 4 : 0}`), restart: 'always', labels: { 'clew.faults': 'false' } }),
    options: noFaults,
    code: 1,
    text: 'worker crashed: it still exits with code 4',
  },
  'a start that hangs after a kill': {
    project: (isBroken) =>
      withWorker({
        ...shell(`mkdir /pid || sleep ${isBroken ? 999 : 2}; ${serve}`),
        healthcheck: { test: 'wget -qO- http://127.0.0.1/hostname', interval: '1s' },
      }),
    options: kills('worker'),
    code: 1,
    text: 'its health check still fails',
  },
  'a violation that an ordinary test sees only during faults': {
    project: (isBroken) =>
      templateProject(
        {},
        {},
        {
          volumes: [],
          labels: {
            'clew.test': `timeout 1 ${get} || { echo ${isBroken ? 'row lost' : 'unavailable'}; exit 1; }`,
            'clew.violation-pattern': 'lost',
          },
        },
      ),
    options: kills('web'),
    code: 1,
    text: 'reported a violation and exited with code 1: row lost',
  },
} as const satisfies Readonly<Record<string, ProjectPair>>;
