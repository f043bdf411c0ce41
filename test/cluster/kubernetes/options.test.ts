/**
 * What a test on Kubernetes plans and refuses, before it acts. test/slow/kubernetes has the tests on a real cluster.
 * @module-tag long
 * @module-tag posix
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../../src/runner/run-test.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { podNamed } from './pods.ts';

const folder = temporaryFolder('kubectl');
const cluster = join(folder, 'cluster.json');
const named = { cluster: 'kubernetes', namespace: 'test', selector: 'app=db', agentImage: 'agent' };
const three = ['db-10', 'db-2', 'db-1'].map((name) => podNamed(name));
afterEach(() => void vi.unstubAllEnvs());

async function plan(options: Partial<Record<keyof TestOptions, unknown>> = {}, state: object = {}) {
  const script = `#!/bin/sh\nexec '${process.execPath}' '${join(import.meta.dirname, 'kubectl.mjs')}' "$@"\n`;
  writeFileSync(join(folder, 'kubectl'), script, { mode: 0o755 });
  writeFileSync(cluster, JSON.stringify({ pods: three, ...state }));
  writeFileSync(`${cluster}.calls`, '');
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`);
  vi.stubEnv('FAKE_CLUSTER', cluster);
  const given = { system: './examples/kubernetes/etcd.ts', seed: 1, ...named, ...options } as TestOptions;
  const { plan: planned, about } = (await prepareTest(given)).next(0);
  const { asked = [], schedule = [], timeLimitS = 0 } = planned.course.kind === 'drawn' ? planned.course : {};
  const omitted = (about.omittedFaults ?? []).map((check) => `${check.name}: ${'reason' in check ? check.reason : ''}`);
  return { asked, schedule, timeLimitS, omitted, about, planned };
}

it('names the pods, has every fault at timed intervals, and has changed nothing so far', async () => {
  const { asked, schedule, timeLimitS, about, planned } = await plan();
  expect(about.clusterReason).toBe('context staging, namespace test: n1 is db-1, n2 is db-2, n3 is db-10');
  expect(asked).toEqual(['partition', 'packet', 'kill', 'pause', 'clock', 'delete-pod', 'api-server']);
  expect([timeLimitS, about.faultIntervalS]).toEqual([240, 20]);
  expect(new Set(schedule.map(({ kind }) => kind)).size).toBe(asked.length);
  expect(about.command).toContain('--namespace test --selector app=db --agent-image agent --context staging');
  expect(JSON.stringify(planned)).not.toMatch(/app=db|staging/);
  const [, ...calls] = readFileSync(`${cluster}.calls`, 'utf8').trim().split('\n');
  const isQuestion = /^--context=staging --namespace=test (?:get |create .*accessreviews|replace .*dryRun=All)/;
  expect(calls.filter((call) => !isQuestion.test(call))).toEqual([]);
});

it('kills no node again and again, which the kubelet would answer with long waits', async () => {
  const { schedule } = await plan({ faults: ['kill'], faultIntervalS: 2 });
  const shapes = new Set(schedule.map(({ plan: { shape } }) => shape));
  expect([shapes.has('bounce'), shapes.has('storm'), shapes.has('unseat')]).toEqual([true, false, false]);
});

it('deletes a pod with an emptyDir only on request', async () => {
  const state = { pods: [podNamed('a', { spec: { volumes: [{ name: 'data', emptyDir: {} }] } })] };
  const { asked, omitted } = await plan({}, state);
  expect(asked).not.toContain('delete-pod');
  expect(omitted.join()).toContain('delete-pod: it would empty the volume "data"');
  expect((await plan({ faults: ['delete-pod'] }, state)).asked).toEqual(['delete-pod']);
});

it('has the faults that need no NET_ADMIN where that is refused, and lists the others', async () => {
  const { asked, omitted } = await plan({}, { refusedCapabilities: ['NET_ADMIN'] });
  expect(asked).toEqual(['pause', 'clock', 'delete-pod']);
  expect(omitted).toContain('kill: the namespace test admits no container with NET_ADMIN');
});

it('lists the clock on another processor, and has the other faults', async () => {
  const { asked, omitted } = await plan({}, { architecture: 'arm64' });
  expect(asked).toEqual(['partition', 'packet', 'kill', 'pause', 'delete-pod', 'api-server']);
  expect(omitted.join()).toContain(
    'clock: clocks of servers can be set on x86-64 only, and the pod db-1 runs on arm64',
  );
});

it("names the server's container among several, and leaves out the pod of a Job", async () => {
  const server = podNamed('a', { spec: { containers: [{ name: 'proxy' }, { name: 'db' }] } });
  const backup = podNamed('b', { metadata: { ownerReferences: [{ kind: 'Job', name: 'b', controller: true }] } });
  const { about } = await plan({ container: 'db' }, { pods: [server, backup] });
  expect(about.clusterReason).toBe('context staging, namespace test: n1 is db in a');
});

describe('an error of the API server', () => {
  const message = 'Error from server (InternalError): failed calling webhook';

  it('is retried, and costs no fault', async () => {
    const { asked } = await plan({}, { failing: { on: 'dryRun', times: 2, message } });
    expect(asked).toEqual(expect.arrayContaining(['kill', 'pause', 'clock']));
  });

  it('is no missing right if it stays', async () => {
    const failing = { on: 'dryRun', times: 1, message: 'error: You must be logged in to the server (Unauthorized)' };
    await expect(plan({}, { failing })).rejects.toThrow(/whether test admits Clew's agent: .*Unauthorized/);
  });

  it('shows the whole message of a login, which runs once', async () => {
    const expired = 'your session has expired\nUnable to connect to the server: getting credentials: EOF';
    await expect(plan({}, { failing: { on: '--raw', times: 99, message: expired } })).rejects.toThrow(expired);
    expect(readFileSync(`${cluster}.calls`, 'utf8').match(/--raw/g)).toHaveLength(1);
  });
});

describe('refuses', () => {
  const one = (changes: object) => ({ pods: [podNamed('a', changes)] });
  it.each<[string, object, object]>([
    ['needs --namespace and --selector', { namespace: undefined }, {}],
    ['needs --namespace and --selector', { selector: undefined }, {}],
    ['--selector is empty', { selector: ' ' }, {}],
    ['needs --agent-image', { agentImage: undefined }, {}],
    ['"../x" is not the name of a namespace', { namespace: '../x' }, {}],
    ['--operator-namespace goes with --operator-selector', { operatorNamespace: 'x' }, {}],
    ['--namespace goes with --cluster kubernetes', { system: 'raft', cluster: 'sim' }, {}],
    ['--hosts goes with', { hosts: ['a'] }, {}],
    ['it needs "reset"', { system: './examples/etcd.ts' }, {}],
    ['it is a protocol', { system: 'raft' }, {}],
    ['you may not update pods/ephemeralcontainers. This Role', {}, { denied: ['update ephemeralcontainers'] }],
    ['no pod in the namespace test matches app=db', {}, { pods: [] }],
    ['it has "hostNetwork"', {}, one({ spec: { hostNetwork: true } })],
    ['it has "hostPID"', {}, one({ spec: { hostPID: true } })],
    ['its container "db" does not run (Pending)', {}, one({ status: { phase: 'Pending', containerStatuses: [] } })],
    ['it has no container "x", only db', { container: 'x' }, {}],
    [
      'has the containers proxy, db: name that of the server with --container',
      {},
      one({ spec: { containers: [{ name: 'proxy' }, { name: 'db' }] } }),
    ],
    [
      '"proxy" is an init container or a native sidecar',
      { container: 'proxy' },
      one({ spec: { initContainers: [{ name: 'proxy' }] } }),
    ],
    [
      '"restartPolicy: Never", and it would empty the volume "data"',
      { faults: ['kill'] },
      one({ spec: { restartPolicy: 'Never', volumes: [{ name: 'data', emptyDir: {} }] } }),
    ],
    ['the selector matches 3 pods', { nodes: 5 }, {}],
    ['both match the pod db-1', { operatorSelector: 'app' }, {}],
    ['it needs --operator-selector', { faults: ['operator'] }, {}],
    ['no controller would replace the pod a', { faults: ['delete-pod'] }, one({ metadata: { ownerReferences: [] } })],
    ['you may not delete pods', { faults: ['delete-pod'] }, { denied: ['delete pods'] }],
    ['the pods have IPv6 addresses', { faults: ['partition'] }, one({ status: { podIPs: [{ ip: 'fd00::1' }] } })],
  ])('with "%s"', async (message, options, state) => {
    await expect(plan(options, state)).rejects.toThrow(message);
  });

  it('a fault of pods on another cluster', async () => {
    const options = { system: 'raft', cluster: 'sim', faults: ['delete-pod'] } as const;
    await expect(prepareTest(options)).rejects.toThrow('the fault delete-pod needs --cluster kubernetes');
  });
});
