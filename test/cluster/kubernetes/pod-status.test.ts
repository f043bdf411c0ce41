import { expect, it } from 'vitest';
import { exitOf, isBackingOff, serverContainer, temporaryVolumes } from '../../../src/cluster/kubernetes/pod-status.ts';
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

it('takes the container that the user names, or else the one that kubectl takes', () => {
  const annotated = podNamed('a', { metadata: { annotations: { 'kubectl.kubernetes.io/default-container': 'main' } } });
  expect([serverContainer(annotated, 'x'), serverContainer(annotated, undefined)]).toEqual(['x', 'main']);
  expect(serverContainer(podNamed('a'), undefined)).toBe('db');
});

it('knows the volumes that a deletion would lose', () => {
  const volumes = [{ name: 'a', emptyDir: {} }, { name: 'b' }, { name: 'c', ephemeral: {} }];
  expect(temporaryVolumes(podNamed('a', { spec: { volumes } }))).toEqual(['a', 'c']);
});
