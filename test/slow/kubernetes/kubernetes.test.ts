/** `--cluster kubernetes` on a real cluster, as a user with rights in one namespace. */

import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { agentImage, descendants, example, isRunning, testCluster, untilPrinted } from './cluster.ts';

const { namespace, script } = testCluster();
const manifest = (path: string) => () => readFileSync(path, 'utf8').replaceAll('AGENT_IMAGE', agentImage);
const etcd = example('etcd.ts');

describe('a StatefulSet of etcd', () => {
  const { clew, kubectl, untilReady, faults, history, read } = namespace('clew-etcd', manifest(example('etcd.yaml')));
  const test = (...more: readonly string[]) => clew('test', etcd, 'app=etcd', ...more);
  beforeEach(untilReady, 300_000);

  it('passes doctor, which names an image that does not start', async () => {
    const good = await clew('doctor', etcd, 'app=etcd');
    expect(good.exitCode, good.all).toBe(0);
    expect(good.stdout).toMatch(/✓ rights[^]*kind: Role[^]*✓ pod-security[^]*✓ agent-image[^]*✓ history/);
    const bad = await clew('doctor', etcd, 'app=etcd', '--agent-image=quay.io/coreos/etcd:v3.5.21');
    expect(bad.exitCode, bad.all).toBe(1);
    expect(bad.stdout).toMatch(/✗ agent-image .*can't start Clew's agent in the pod etcd-\d/);
  });

  it('is valid under all faults, and each kind is measured', async () => {
    const { exitCode, all } = await test('--time-limit=100');
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(
      /^cluster: kubernetes \(context .*, namespace clew-etcd: n1 is etcd-0, n2 is etcd-1, n3 is etcd-2\)/,
    );
    const measured = new Set(faults().flatMap(({ kind, effect }) => (effect === 'observed' ? kind : [])));
    expect([...measured].sort()).toEqual(['api-server', 'clock', 'delete-pod', 'kill', 'packet', 'partition', 'pause']);
    const logs = ['n1', 'n2', 'n3'].map((node) => read(`${node}.log.txt`)).join('');
    for (const line of ['became leader', 'kubernetes: the new pod is etcd-', 'kubernetes: Scheduled: '])
      expect(logs).toContain(line);
  });

  it('is invalid with local reads', async () => {
    const { exitCode, stdout } = await test(
      '--faults=partition:leader',
      '--set=localReads=true',
      '--time-limit=30',
      '--fail-fast',
    );
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toContain('not linearizable');
  });

  it('stays cut off while its pod is replaced, and a broken watch is started again', async () => {
    const steps = [
      { start: 'partition:one' },
      { waitS: 6 },
      { start: 'delete-pod', at: 'same', forS: 1 },
      { waitS: 8 },
    ];
    const running = test(`--faults=${script('replaced', [...steps, { stop: 'partition' }])}`, '--time-limit=45');
    await untilPrinted(running, /^running$/m);
    const watches = await descendants(running.pid, 'watch=1');
    expect(watches).toHaveLength(2);
    for (const pid of watches) process.kill(pid, 'SIGKILL');
    const { exitCode, all } = await running;
    expect(exitCode, all).toBe(0);
    expect(faults().slice(0, 2)).toMatchObject([
      { kind: 'delete-pod', effect: 'observed' },
      {
        kind: 'partition:one',
        effect: 'observed',
        detail: expect.stringContaining('4 of 4 cut links seen silent') as string,
      },
    ]);
    const cut = history().find(({ f, type }) => f === 'start-partition:one' && type === 'info');
    const end = history().find(({ f }) => f === 'stop-partition:one');
    const [node] = (cut?.value as { done: { nodes: string[] } }).done.nodes;
    const invoked = new Map<unknown, number>();
    const served = history()
      .slice(cut?.index, end?.index)
      .filter(({ type, process, node: at, index }) => {
        if (type === 'invoke') invoked.set(process, index);
        return type === 'ok' && at === node && invoked.has(process);
      });
    expect(served).toEqual([]);
  });

  it('has no verdict if an agent is lost', async () => {
    const running = test('--faults=none', '--time-limit=60');
    await untilPrinted(running, /^running$/m);
    for (const pid of await descendants(running.pid, 'attach etcd-1')) process.kill(pid, 'SIGKILL');
    const { exitCode, all } = await running;
    expect(exitCode, all).toBeGreaterThan(1);
    expect(all).toContain('lost the connection to the pod etcd-1');
    expect(all).not.toContain('INVALID');
  });

  it('is healed by new agents if the old ones die with their guards', async () => {
    const running = test(`--faults=${script('orphaned', [{ start: 'partition:one' }, { waitS: 60 }])}`);
    await untilPrinted(running, /faults .*partition/);
    const path = '{.spec.ephemeralContainers[-2].name}';
    // As its tracer exits, the container's first process gets SIGKILL.
    const kill = 'syscall(101, 0x4206, 1, 0, 1 << 20) == 0 or die $!';
    const pods = ['etcd-0', 'etcd-1', 'etcd-2'];
    for (const pod of pods) {
      const agent = await kubectl(['get', 'pod', pod, '-o', `jsonpath=${path}`]);
      await kubectl(['exec', pod, `--container=${agent}`, '--', 'perl', '-e', kill]).catch(() => undefined);
    }
    expect(await outputIn('etcd-0', 'nft', 'list', 'tables')).toContain('clew_pod');
    const { exitCode, all } = await running;
    expect(exitCode, all).toBeGreaterThan(1);
    expect(all).toContain('lost the connection to the pod etcd-');
    for (const pod of pods) expect(await outputIn(pod, 'nft', 'list', 'tables')).toBe('');
  });

  it('is healed within 30 s after Clew is killed', async () => {
    const steps = [
      { start: 'clock:jump' },
      { start: 'partition:one' },
      { start: 'pause', at: 'others' },
      { waitS: 60 },
    ];
    const running = test(`--faults=${script('abandoned', steps)}`);
    await untilPrinted(running, /faults .*pause/);
    const helpers = await descendants(running.pid, '');
    running.kill('SIGKILL');
    const agents = () => kubectl(['get', 'pods', '-o', 'jsonpath={..ephemeralContainerStatuses[*].state.running}']);
    await expect.poll(agents, { timeout: 30_000, interval: 1000 }).toBe('');
    await expect.poll(() => helpers.filter(isRunning)).toEqual([]);
    const { exitCode, all } = await test('--faults=none', '--time-limit=5');
    expect(exitCode, all).toBe(0);
    expect(new Set(history().flatMap(({ type, node }) => (type === 'ok' ? node : []))).size).toBe(3);
    for (const pod of ['etcd-0', 'etcd-1', 'etcd-2']) expect(Math.abs(await skewMsOf(pod))).toBeLessThan(2000);
  });

  /** etcd dates its responses by its own clock. */
  async function skewMsOf(pod: string): Promise<number> {
    const program = `fetch('http://127.0.0.1:2379/version').then(({ headers }) => console.log(Date.parse(headers.get('date')) - Date.now()))`;
    return Number.parseFloat(await outputIn(pod, 'node', '-e', program));
  }

  /** Runs a command in the pod's network. */
  async function outputIn(pod: string, ...command: readonly string[]): Promise<string> {
    const name = `look-${randomUUID().slice(0, 8)}`;
    await kubectl([
      'debug',
      pod,
      `--container=${name}`,
      '--profile=netadmin',
      `--image=${agentImage}`,
      '--',
      ...command,
    ]);
    await kubectl([
      'wait',
      `pod/${pod}`,
      `--for=jsonpath={.status.ephemeralContainerStatuses[?(@.name=="${name}")].state.terminated}`,
    ]);
    return kubectl(['logs', pod, `--container=${name}`]);
  }
});

describe('etcd with its peers on port 61616', () => {
  const { clew, faults } = namespace('clew-ports', () => manifest(example('etcd.yaml'))().replaceAll('2380', '61616'));

  it('is cut by a partition, and so is invalid with local reads', async () => {
    const options = ['--faults=partition:leader', '--set=localReads=true', '--time-limit=30'];
    const { exitCode, stdout } = await clew('test', etcd, 'app=etcd', ...options);
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toContain('not linearizable');
    expect(faults()[0]).toMatchObject({ effect: 'observed' });
  });
});

describe('a pod that never restarts', () => {
  const { clew, kubectl } = namespace('clew-never', manifest(join(import.meta.dirname, 'never.yaml')));

  it('is not killed, and the verdict says why', async () => {
    const refused = await clew('test', etcd, 'app=never', '--faults=kill');
    expect(refused.all).toContain('"restartPolicy: Never", and no controller would replace the pod never');
    const { exitCode, all } = await clew('test', etcd, 'app=never', '--time-limit=20', '--fault-interval=4');
    expect(exitCode, all).toBe(0);
    expect(all).toContain('not checked: fault kill: the pod never has "restartPolicy: Never"');
    expect(await kubectl(['get', 'pod', 'never', '-o', 'jsonpath={.status.phase}'])).toBe('Running');
  });
});

describe('a Deployment with an operator', () => {
  const { clew, kubectl, faults, read } = namespace(
    'clew-renamed',
    manifest(join(import.meta.dirname, 'renamed.yaml')),
  );
  const test = (...more: readonly string[]) =>
    clew('test', etcd, 'app=single', '--container=etcd', '--operator-selector=app=operator', ...more);
  const pod = (field: string) => kubectl(['get', 'pods', '-l', 'app=single', '-o', `jsonpath={.items[*].${field}}`]);

  it("asks for the server's container, since a sidecar comes first", async () => {
    const { all } = await clew('test', etcd, 'app=single');
    expect(all).toContain('has the containers sidecar, etcd: name that of the server with --container');
  });

  it('keeps its pod with an emptyDir under the default faults, which spare the sidecar', async () => {
    const uid = await pod('metadata.uid');
    const { exitCode, all } = await test('--time-limit=60');
    expect(exitCode, all).toBe(0);
    expect(all).toContain('n1 is etcd in single-');
    expect(all).toContain('not checked: fault delete-pod: it would empty the volume "scratch"');
    expect(faults().filter(({ effect }) => effect !== 'observed')).toEqual([]);
    expect(await pod('metadata.uid')).toBe(uid);
    expect(await pod('status.containerStatuses[?(@.name=="sidecar")].restartCount')).toBe('0');
  });

  it('is followed to a pod with another name, while the operator is killed and cut off', async () => {
    const name = await pod('metadata.name');
    const steps = ['operator:kill', 'delete-pod', 'operator:isolate', 'pause'].map((start) => ({ start, forS: 3 }));
    const { exitCode, all } = await test(`--faults=${script('renamed', steps)}`, '--time-limit=70');
    expect(exitCode, all).toBe(0);
    const successor = await pod('metadata.name');
    expect(successor).not.toBe(name);
    expect(faults().slice(0, 4)).toMatchObject([
      { effect: 'observed', detail: expect.stringMatching(/^operator-.* exited$/) as string },
      { effect: 'observed', detail: `n1 came back in the new pod ${successor}` },
      {
        effect: 'observed',
        detail: expect.stringMatching(/^operator-.* could no longer reach the API server$/) as string,
      },
      { effect: 'observed', kind: 'pause' },
    ]);
    expect(read('operator.log.txt')).toContain('the operator has started');
  });
});

describe('a namespace of the level baseline', () => {
  const { clew, faults } = namespace('clew-baseline', manifest(example('etcd.yaml')), 'baseline');

  it('has only deletions, and the verdict lists the other faults', async () => {
    const { exitCode, all } = await clew('test', etcd, 'app=etcd', '--time-limit=30');
    expect(exitCode, all).toBe(0);
    expect(new Set(faults().map(({ kind }) => kind))).toEqual(new Set(['delete-pod']));
    expect(all).toMatch(
      /not checked: faults partition, api-server: the namespace clew-baseline admits no container with NET_ADMIN/,
    );
  });
});

describe('Patroni behind a Service, with its primary cut off from the API server and its standbys', () => {
  const { clew, untilReady, faults } = namespace('clew-test', manifest(example('patroni.yaml')));
  const test = (mode: string) =>
    clew('test', example('patroni.ts'), 'app=patroni', '--faults=isolated-primary', `--set=replication=${mode}`);
  beforeEach(untilReady, 300_000);

  it('is valid with synchronous replication', async () => {
    const { exitCode, all } = await test('sync');
    expect(exitCode, all).toBe(0);
    expect(faults().filter(({ effect }) => effect !== 'observed')).toEqual([]);
  });

  it('loses acknowledged writes with asynchronous replication', async () => {
    const { exitCode, stdout } = await test('async');
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toMatch(/lost|acknowledged/);
  });
});
