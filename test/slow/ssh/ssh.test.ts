import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { findTool } from '../../../src/cluster/tools.ts';
import { canHaveHosts, names, startHosts, type Hosts } from './hosts.ts';

const patiently = { timeout: 200_000, interval: 500 };

describe.skipIf(!canHaveHosts)('--cluster ssh', () => {
  let hosts: Hosts;
  beforeAll(async () => void (hosts = await startHosts()));
  afterAll(() => hosts.stop());
  afterEach(() => expect.poll(hosts.leftovers, patiently).toEqual([]));

  const latest = (file: string): string => readFileSync(join(hosts.folder, 'store/latest', file), 'utf8');
  const observed = (): readonly string[] =>
    [
      ...new Set(
        [
          ...latest('history.jsonl').matchAll(/"kind":"([\w:-]+)","shape":"[^"]*","evidence":\{"effect":"observed"/g),
        ].map(([, kind = '']) => kind),
      ),
    ].sort();
  const briefly = ['--time-limit', '30', '--fault-interval', '3', '--rate', '20', '--seed', '1'];

  it.for(['raft', 'etcd'])('runs %s under faults, and leaves nothing behind', async (system, { skip }) => {
    skip(system === 'etcd' && findTool('etcd') === null, 'needs etcd');
    const faults = ['clock', 'kill', 'packet', 'partition', 'pause'];
    const { exitCode, stdout, stderr } = await hosts.clew(
      'test',
      system,
      ...hosts.options(),
      '--faults',
      faults.join(),
      ...briefly,
    );
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    expect(await hosts.leftovers()).toEqual([]);
    expect(observed()).toEqual(faults);
    if (system === 'raft') expect(stdout).toContain('Every invariant held');
    expect(latest('n3.log.txt')).toContain('start');
    expect(latest('schedule.json')).not.toMatch(/h1|10\.99/);
  });

  it.for([
    ['directly, on port 61616', '10.99.0.1:61616', 1, ['partition']],
    ['through a proxy', '10.99.0.100:7100', 2, []],
  ] as const)('measures a partition by the traffic of servers that talk %s', async ([, primary, code, measured]) => {
    const folder = resolve(import.meta.dirname, '../../netns/kubernetes');
    writeFileSync(
      join(hosts.folder, 'register.mjs'),
      `import { connect, createServer } from 'node:net';
      import { pipeline } from 'node:stream';
      import { system as client } from '${folder}/definition.ts';
      export const system = { ...client, port: 8080,
        setup: async () => void createServer((from) => pipeline(from, connect(61616, '10.99.0.1'), from, () => {})).listen(7100),
        run: ({ index, directory }) => ({ command: ['node', '${folder}/server.ts'],
          env: { IS_FIRST: index === 0 ? 'yes' : 'no', PRIMARY: '${primary}', PEER_PORT: '61616', TMPDIR: directory } }) };`,
    );
    const options = ['--faults', 'partition:one', '--time-limit', '12', '--fault-interval', '3'];
    const { exitCode, stdout, stderr } = await hosts.clew('test', './register.mjs', ...hosts.options(), ...options);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(code);
    expect(observed().map((name) => name.split(':')[0])).toEqual(measured);
  });

  /** Waits until the condition holds. If Clew exits before that, it fails with Clew's error. */
  async function whileRunning(run: ReturnType<Hosts['clew']>, condition: () => Promise<boolean>): Promise<void> {
    const ended = run.then(({ stderr }) => `Clew has exited: ${stderr}`);
    expect(await vi.waitUntil(() => Promise.race([ended, condition()]), patiently)).toBe(true);
  }

  /** Starts a long run with a partition, and resolves when a host drops packets. */
  async function partitioned(faults = 'partition', system = 'raft') {
    const run = hosts.clew(
      'test',
      system,
      ...hosts.options(),
      '--faults',
      faults,
      '--time-limit',
      '600',
      '--rate',
      '5',
      '--seed',
      '1',
    );
    await whileRunning(run, async () =>
      /counter by_cut \{\s*packets [1-9]/.test((await hosts.on('h2', 'nft list ruleset')).stdout),
    );
    return { run };
  }

  it('leaves nothing behind after Ctrl-C', async () => {
    const { run } = await partitioned('partition,pause,packet');
    run.kill('SIGINT');
    expect((await run).exitCode).toBe(255);
    expect(await hosts.leftovers()).toEqual([]);
  });

  it('refuses a host that another run uses, and heals by itself after kill -9 of Clew', async () => {
    const { run } = await partitioned();
    const second = await hosts.clew('test', 'raft', ...hosts.options(), '--store', 'second');
    expect(second.stderr).toMatch(/another run of Clew is using h\d/);
    expect(await hosts.leftovers()).toEqual(expect.arrayContaining(['h2: table inet clew_ssh {']));
    run.kill('SIGKILL');
    await run;
  });

  it('heals by itself if Clew falls silent, and then gives no verdict', async () => {
    // This shape works in the background, which must not keep Clew alive.
    const { run } = await partitioned('partition:chase');
    run.kill('SIGSTOP');
    await expect
      .poll(hosts.leftovers, patiently)
      .toEqual([])
      .finally(() => run.kill('SIGCONT'));
    const { exitCode, stderr } = await run;
    expect([exitCode, stderr]).toEqual([255, expect.stringMatching(/lost the connection to h\d/)]);
  });

  it('heals a host whose agent is killed, with the "stop" of a fault of the definition', async ({ skip }) => {
    skip(findTool('etcd') === null, 'needs etcd');
    const etcd = resolve(import.meta.dirname, '../../../systems/servers/etcd.ts');
    writeFileSync(
      join(hosts.folder, 'flagged.mjs'),
      `import { system as etcd } from ${JSON.stringify(etcd)};
      const flag = { shapes: ['all'], start: () => ['touch', '/var/tmp/flag'], stop: () => ['rm', '-f', '/var/tmp/flag'] };
      export const system = { ...etcd, faultCommands: { ...etcd.faultCommands, flag } };`,
    );
    const run = hosts.clew(
      'test',
      './flagged.mjs',
      ...hosts.options(),
      '--faults',
      'flag',
      '--time-limit',
      '600',
      '--rate',
      '5',
    );
    const killAgent = `[ -e /var/tmp/flag ] && p=$(grep -lszx 'agent[.]cjs' /proc/[0-9]*/cmdline) && kill -9 $(echo $p | cut -d/ -f3)`;
    await whileRunning(run, async () => (await hosts.on('h2', killAgent)).exitCode === 0);
    const { exitCode, stderr } = await run;
    expect([exitCode, stderr]).toEqual([255, expect.stringContaining('lost the connection to h2')]);
  });

  it('says in one line that a partition needs root, and kills nodes without it', async () => {
    const guests = hosts.options(names.map((name) => `guest@${name}`));
    const refused = await hosts.clew('test', 'raft', ...guests, '--faults', 'partition');
    expect(refused.exitCode).toBe(254);
    expect(refused.stderr.split('\n').at(-1)).toMatch(
      /can't do the fault partition here: guest@h1 needs a login as root, or sudo/,
    );
    const { exitCode, stderr } = await hosts.clew('test', 'raft', ...guests, '--faults', 'kill', ...briefly);
    expect(exitCode, stderr).toBe(0);
  });

  it('keeps the files of an invalid run', async () => {
    writeFileSync(
      join(hosts.folder, 'forgetful.mjs'),
      `export const system = { name: 'forgetful', description: '', survives: [], workloads: ['register'], sizes: [1], logFiles: ['server.log'], ready: async () => {},
        prepare: () => [{ command: ['sh', '-c', 'echo hello > server.log; seq 400000 > data'] }],
        run: () => ({ command: ['sleep', '600'], unprivileged: true }),
        client: () => ({ read: async () => -1, write: async () => {}, cas: async () => false }) };`,
    );
    const { exitCode, stderr } = await hosts.clew(
      'test',
      './forgetful.mjs',
      ...hosts.options(['h2']),
      '--faults',
      'none',
      '--time-limit',
      '2',
    );
    expect(exitCode, stderr).toBe(1);
    expect(latest('n1/logs/server.log')).toBe('hello\n');
    expect(latest('n1/data/data').split('\n')).toHaveLength(400_001);
  });

  it('names a program that a host lacks', async () => {
    writeFileSync(
      join(hosts.folder, 'absent.mjs'),
      `export const system = { name: 'absent', description: '', survives: [], workloads: ['register'], port: 1, client: () => ({}), install: 'apt-get install absentd',
        run: () => ({ command: ['absentd'] }) };`,
    );
    const { stderr } = await hosts.clew('test', './absent.mjs', ...hosts.options(), '--faults', 'none');
    expect(stderr).toMatch(/h\d has no program "absentd"; to install it there: apt-get install absentd/);
  });
});

it.skipIf(!canHaveHosts)('a host without Node.js gets it for the run', async () => {
  const hosts = await startHosts({ hasNode: false });
  try {
    const { exitCode, stderr } = await hosts.clew(
      'test',
      'raft',
      ...hosts.options(['h1']),
      '--faults',
      'none',
      '--time-limit',
      '3',
    );
    expect(exitCode, stderr).toBe(0);
    expect(await hosts.leftovers()).toEqual([]);
  } finally {
    await hosts.stop();
  }
});
