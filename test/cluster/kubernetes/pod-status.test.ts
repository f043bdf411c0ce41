import { expect, it } from 'vitest';
import {
  exitOf,
  isBackingOff,
  probedPorts,
  serverContainer,
  temporaryVolumes,
} from '../../../src/cluster/kubernetes/pod-status.ts';
import { podNamed } from './pods.ts';

const withStates = (state: object, lastState: object = {}, metadata = {}) =>
  podNamed('a', { metadata, status: { containerStatuses: [{ name: 'db', state, lastState }] } });
const ended = (containerID: string, exitCode: number) => ({ terminated: { containerID, exitCode } });

it.each([
  [ended('c1', 2), {}, 'code 2'],
  [{ running: {} }, ended('c1', 139), 'SIGSEGV'],
  [ended('c2', 1), ended('c1', 137), 'SIGKILL'],
  [{ running: {} }, {}, 'SIGTERM'],
])('finds the exit of a container in %j and %j', (state, lastState, how) => {
  expect(exitOf(withStates(state, lastState), 'db', 'c1')).toBe(how);
});

it('tells a back-off from a first start, and from a deletion', () => {
  const waiting = { waiting: {} };
  const pods = [
    withStates(waiting, ended('c1', 1)),
    withStates(ended('c1', 1)),
    withStates(waiting),
    withStates(ended('c1', 1), {}, { deletionTimestamp: 'now' }),
  ];
  expect(pods.map((pod) => isBackingOff(pod, 'db'))).toEqual([true, true, false, false]);
});

it('takes the container that the user or the pod names, and never the first of several', () => {
  const spec = { containers: [{ name: 'proxy' }, { name: 'main' }] };
  const annotated = podNamed('a', {
    spec,
    metadata: { annotations: { 'kubectl.kubernetes.io/default-container': 'main' } },
  });
  expect([serverContainer(annotated, 'x'), serverContainer(annotated, undefined)]).toEqual(['x', 'main']);
  expect(serverContainer(podNamed('a', { spec }), undefined)).toBeNull();
  const withNativeSidecar = podNamed('a', { spec: { initContainers: [{ name: 'proxy', restartPolicy: 'Always' }] } });
  expect(serverContainer(withNativeSidecar, undefined)).toBe('db');
});

it('finds the ports of all probes, also by name', () => {
  const containers = [
    { name: 'db', ports: [{ name: 'web', containerPort: 80 }], readinessProbe: { httpGet: { port: 'web' } } },
  ];
  const initContainers = [{ name: 'proxy', livenessProbe: { tcpSocket: { port: 4191 } } }];
  expect(probedPorts(podNamed('a', { spec: { containers, initContainers } }))).toEqual([80, 4191]);
});

it('knows the volumes that a deletion would lose', () => {
  const volumes = [
    { name: 'a', emptyDir: {} },
    { name: 'b' },
    { name: 'c', ephemeral: {} },
    { name: 'd', csi: {} },
    { name: 'e', csi: { readOnly: true } },
  ];
  expect(temporaryVolumes(podNamed('a', { spec: { volumes } }))).toEqual(['a', 'c', 'd']);
});
