import { expect, it } from 'vitest';
import { deletePod } from '../../../nemesis/faults/pods.ts';
import { podCapabilities } from '../../../src/cluster/kubernetes/capabilities.ts';
import type { Deletion, FoundPods, PodSelection } from '../../../src/cluster/kubernetes/selection.ts';
import type { Definition } from '../../../src/definitions/definition.ts';
import { onPods, withDeletion } from '../../../src/runner/resolve/kubernetes.ts';
import { podNamed } from './pods.ts';

const never = { restartPolicy: 'Never' };
const volumes = [{ name: 'data', emptyDir: {} }];
const ofJob = { ownerReferences: [{ kind: 'Job', name: 'db', controller: true }] };

it.each<[string, object, Deletion, string]>([
  ['restarts', {}, 'implied', 'kill shutdown podDeletion operator'],
  ['restarts, with an emptyDir', { spec: { volumes } }, 'implied', 'kill shutdown operator'],
  ['is replaced', { spec: never }, 'implied', 'kill shutdown podDeletion operator'],
  ['is replaced without its emptyDir', { spec: { ...never, volumes } }, 'implied', ''],
  ['is replaced without its emptyDir', { spec: { ...never, volumes } }, 'named', 'kill shutdown podDeletion operator'],
  ['never comes back', { spec: never, metadata: { ownerReferences: [] } }, 'named', ''],
  ['restarts only after a failure', { spec: { restartPolicy: 'OnFailure', volumes } }, 'implied', 'kill operator'],
  ['has a server that never restarts', { spec: { containers: [{ name: 'db', ...never }], volumes } }, 'implied', ''],
  [
    'outlives its server',
    { spec: { ...never, containers: [{ name: 'db' }, { name: 'proxy' }] } },
    'named',
    'podDeletion',
  ],
  ['belongs to a Job', { spec: { restartPolicy: 'OnFailure' }, metadata: ofJob }, 'named', ''],
])('a pod that %s gets only faults that lose nothing unasked (%#)', (_, changes, deletion, expected) => {
  const pods = [{ pod: podNamed('a', changes), container: 'db' }];
  const group = { pods, missing: [], agent: { privileges: ['NET_ADMIN', 'SYS_PTRACE'] }, clock: true };
  const found = podCapabilities({ servers: group, operator: group, deletion } as unknown as PodSelection);
  const names = ['kill', 'shutdown', 'podDeletion', 'operator'] as const;
  expect(names.filter((name) => found[name] === true).join(' ')).toBe(expected);
});

const system = (survives: readonly string[], excludedFaults: readonly string[] = []) =>
  ({ survives, excludedFaults }) as Definition;

it.each([
  [system(['kill']), null, 'implied'],
  [system(['kill']), [], 'implied'],
  [system(['delete-pod:one']), null, 'named'],
  [system(['delete-pod']), [], 'implied'],
  [system(['kill'], ['delete-pod']), [], 'excluded'],
  [system(['delete-pod'], ['delete-pod']), null, 'excluded'],
  [system(['kill'], ['delete-pod']), [deletePod], 'named'],
])('knows what the user has said about deletions (%#)', (definition, named, expected) => {
  expect(withDeletion({} as FoundPods, definition, named).deletion).toBe(expected);
});

it('lets no excluded fault imply a fault of pods', () => {
  const both = ['kill', 'partition'];
  expect(onPods(system(both), false).survives).toEqual([...both, 'delete-pod', 'api-server']);
  expect(onPods(system(both, both), false).survives).toEqual(both);
});
