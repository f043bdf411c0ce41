/** Gives each of a fixed number of slots one of the pods that a selector matches, also when pods are replaced or renamed. */

import type { FollowedPod } from './followed-pod.ts';
import { isUsable, ownerOf, type Pod } from './pod-status.ts';

type Occupant = Pick<FollowedPod, 'name' | 'isLeaving' | 'containerId' | 'update' | 'stop'>;

/** What a `Slot` has. */
interface Place {
  readonly pod: Occupant | null;
  fill(pod: Pod): Occupant;
}

/** A successor may exist while the server in the old pod is still shutting down. */
const isFree = ({ pod }: Place): boolean => pod === null || (pod.isLeaving && pod.containerId === null);

export class PodSet {
  /** The pod with which each slot begins. */
  readonly #firstPods: ReadonlyMap<Place, Pod>;
  /** By uid. */
  readonly #followed = new Map<string, Occupant>();
  readonly #stopping: Promise<void>[] = [];

  constructor(slots: readonly Place[], firstPods: readonly Pod[]) {
    this.#firstPods = new Map(slots.map((slot, i) => [slot, firstPods[i] as Pod]));
  }

  /** Takes all pods that match now. Returns those that wait for a slot. A pod of another owner never gets one. */
  update(pods: readonly Pod[]): readonly Pod[] {
    for (const [uid, followed] of this.#followed) {
      const pod = pods.find(({ metadata }) => metadata.uid === uid);
      if (pod !== undefined) followed.update(pod);
      else this.#drop(uid, followed);
    }
    const newcomers = pods.filter(
      (pod) => isUsable(pod) && !this.#followed.has(pod.metadata.uid) && this.#slotsFor(pod).length > 0,
    );
    const nameOf = (slot: Place): string | undefined => slot.pod?.name ?? this.#firstPods.get(slot)?.metadata.name;
    const namesakeOf = (pod: Pod): Place | undefined =>
      this.#slotsFor(pod).find((slot) => nameOf(slot) === pod.metadata.name);
    // The pods of a StatefulSet keep their names and their volumes, so each returns to its own slot.
    const claimed = new Set(newcomers.map(namesakeOf));
    return newcomers.filter((pod) => {
      const slot = namesakeOf(pod) ?? this.#slotsFor(pod).find((one) => isFree(one) && !claimed.has(one));
      if (slot === undefined || !isFree(slot)) return true;
      const followed = slot.fill(pod);
      this.#followed.set(pod.metadata.uid, followed);
      followed.update(pod);
      return false;
    });
  }

  async stop(): Promise<void> {
    for (const [uid, followed] of this.#followed) this.#drop(uid, followed);
    await Promise.all(this.#stopping);
  }

  #slotsFor(pod: Pod): readonly Place[] {
    return [...this.#firstPods].flatMap(([slot, first]) => (ownerOf(first) === ownerOf(pod) ? slot : []));
  }

  #drop(uid: string, followed: Occupant): void {
    this.#followed.delete(uid);
    this.#stopping.push(followed.stop());
  }
}
