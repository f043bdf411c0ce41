import { expect, it } from 'vitest';
import { PodSet } from '../../../src/cluster/kubernetes/pod-set.ts';
import { isTerminating, runningId, type Pod } from '../../../src/cluster/kubernetes/pod-status.ts';
import { podNamed } from './pods.ts';

function followed(first: Pod) {
  const pod = {
    name: first.metadata.name,
    uid: first.metadata.uid,
    isLeaving: false,
    containerId: null as string | null,
    update(status: Pod) {
      Object.assign(pod, { isLeaving: isTerminating(status), containerId: runningId(status, 'db') });
    },
    stop: async () => void Object.assign(pod, { isLeaving: true, containerId: null }),
  };
  return pod;
}

/** Returns a function that passes on a list of pods, and returns the uid in each slot and those without a slot. */
function setOf(...first: readonly (string | Pod)[]) {
  const slots = first.map(() => {
    const slot = { pod: null as ReturnType<typeof followed> | null, fill: (pod: Pod) => (slot.pod = followed(pod)) };
    return slot;
  });
  const set = new PodSet(
    slots,
    first.map((pod) => (typeof pod === 'string' ? podNamed(pod) : pod)),
  );
  return (...pods: readonly Pod[]) => {
    const waiting = set.update(pods).map(({ metadata }) => metadata.uid);
    return [slots.map(({ pod }) => pod?.uid), waiting];
  };
}

const [a, b] = [podNamed('a'), podNamed('b')];
const again = (name: string): Pod => podNamed(name, { metadata: { uid: `${name}2` } });
const terminating = (name: string, status = {}): Pod =>
  podNamed(name, { metadata: { deletionTimestamp: 'now' }, status });

it('gives the pods of a StatefulSet their own slots, in whatever order they come and return', () => {
  const update = setOf('a', 'b');
  expect(update(b, a)).toEqual([['a', 'b'], []]);
  update();
  expect(update(again('b'))).toEqual([['a', 'b2'], []]);
  expect(update(again('b'), again('a'))).toEqual([['a2', 'b2'], []]);
});

it('gives a pod with a new name the slot of one whose server has exited', () => {
  const update = setOf('a', 'b');
  update(a, b);
  expect(update(a, terminating('b'), podNamed('c'))).toEqual([['a', 'b'], ['c']]);
  expect(update(a, terminating('b', { containerStatuses: [] }), podNamed('c'))).toEqual([['a', 'c'], []]);
});

it('keeps a slot for the pod that has its name', () => {
  const update = setOf('a', 'b');
  update(a, b);
  expect(update(podNamed('c'), again('a'))).toEqual([['a2', 'c'], []]);
});

it('takes no pod that has been evicted', () => {
  const update = setOf('a');
  update(a);
  expect(update(podNamed('b', { status: { phase: 'Failed' } }))).toEqual([['a'], []]);
});

const ownedBy = (name: string, kind: string, owner: string, labels = {}): Pod =>
  podNamed(name, { metadata: { labels, ownerReferences: [{ kind, name: owner, controller: true }] } });

it('gives no slot to a pod of another owner, and keeps it for the one that returns', () => {
  const update = setOf('a', 'b');
  update(a, b);
  const others = [
    ownedBy('backup', 'Job', 'db'),
    ownedBy('x', 'StatefulSet', 'other'),
    podNamed('y', { metadata: { ownerReferences: [] } }),
  ];
  expect(update(a, ...others)).toEqual([['a', 'b'], []]);
  expect(update(a, ...others, again('b'))).toEqual([['a', 'b2'], []]);
});

it('follows a Deployment through a rollout', () => {
  const of = (name: string, deployment: string, hash: string): Pod =>
    ownedBy(name, 'ReplicaSet', `${deployment}-${hash}`, { 'pod-template-hash': hash });
  const update = setOf(of('a', 'db', '1'));
  update(of('a', 'db', '1'));
  expect(update(of('b', 'db-ui', '2'), of('c', 'db', '3'))).toEqual([['c'], []]);
});
