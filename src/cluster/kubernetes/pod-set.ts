/** Gives each of a fixed number of slots one of the pods that a selector matches, also when pods are replaced or renamed. */

import type { FollowedPod } from './followed-pod.ts';
import { hasEnded, isTerminating, type Pod } from './pod-status.ts';

type Occupant = Pick<FollowedPod, 'name' | 'isLeaving' | 'containerId' | 'update' | 'stop'>;

/** What a `Slot` has. */
interface Place {
  readonly pod: Occupant | null;
  fill(pod: Pod): Occupant;
}

export const isUsable = (pod: Pod): boolean => !isTerminating(pod) && !hasEnded(pod);

/** A successor may exist while the server in the old pod is still shutting down. */
const isFree = ({ pod }: Place): boolean => pod === null || (pod.isLeaving && pod.containerId === null);

export class PodSet {
  readonly #slots: readonly Place[];
  /** The names of the pods with which the slots begin. */
  readonly #firstNames: readonly string[];
  /** By uid. */
  readonly #followed = new Map<string, Occupant>();
  readonly #stopping: Promise<void>[] = [];

  constructor(slots: readonly Place[], firstNames: readonly string[]) {
    this.#slots = slots;
    this.#firstNames = firstNames;
  }

  /** Takes all pods that match now. Returns those that have no slot, which no fault reaches. */
  update(pods: readonly Pod[]): readonly Pod[] {
    for (const [uid, followed] of this.#followed) {
      const pod = pods.find(({ metadata }) => metadata.uid === uid);
      if (pod !== undefined) followed.update(pod);
      else this.#drop(uid, followed);
    }
    const newcomers = pods.filter((pod) => isUsable(pod) && !this.#followed.has(pod.metadata.uid));
    const nameOf = (slot: Place): string | undefined => slot.pod?.name ?? this.#firstNames[this.#slots.indexOf(slot)];
    const namesakeOf = ({ metadata }: Pod): Place | undefined =>
      this.#slots.find((slot) => nameOf(slot) === metadata.name);
    // The pods of a StatefulSet keep their names and their volumes, so each returns to its own slot.
    const claimed = new Set(newcomers.map(namesakeOf));
    return newcomers.filter((pod) => {
      const slot = namesakeOf(pod) ?? this.#slots.find((one) => isFree(one) && !claimed.has(one));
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

  #drop(uid: string, followed: Occupant): void {
    this.#followed.delete(uid);
    this.#stopping.push(followed.stop());
  }
}
