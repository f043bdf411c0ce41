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
function setOf(...names: readonly string[]) {
  const slots = names.map(() => {
    const slot = { pod: null as ReturnType<typeof followed> | null, fill: (pod: Pod) => (slot.pod = followed(pod)) };
    return slot;
  });
  const set = new PodSet(slots, names);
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
