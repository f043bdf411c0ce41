/** Queries on the observations of a replay. */

import { equal, type Json } from '../../../src/core/json.ts';
import type { ValueObservation, ObservedAction } from '../../../src/core/value-observation.ts';

export type TimedObservation = ValueObservation & { readonly ns: number };

export const carries = ({ values }: ValueObservation, value: Json): boolean => values.some((one) => equal(one, value));
export const isBetweenNodes = ({ peer }: ValueObservation): boolean => peer !== undefined && peer !== 'clients';

/** Where one value was seen, in the order of time. */
export class ByteTrail {
  readonly value: Json;
  readonly all: readonly TimedObservation[];

  constructor(observations: readonly ValueObservation[], value: Json, fromNs: number, toNs: number) {
    this.value = value;
    this.all = observations.filter(
      (one): one is TimedObservation =>
        one.ns !== undefined && one.ns >= fromNs && one.ns <= toNs && carries(one, value),
    );
  }

  /** At any node, if none is given. */
  of(action: ObservedAction, node?: string | null): readonly TimedObservation[] {
    return this.all.filter((one) => one.action === action && (node === undefined || one.node === node));
  }

  at(node: string | null): readonly TimedObservation[] {
    return this.all.filter((one) => one.node === node);
  }

  /** The nodes that have written it to a file. */
  get writers(): readonly string[] {
    return [...new Set(this.of('write').map(({ node }) => node))];
  }

  /** The removal of the node's last copy, unless the node has shown since that it has another. */
  lossAt(node: string): TimedObservation | undefined {
    const last = this.at(node).findLast(({ action, isLastCopy }) => isLastCopy ?? action !== 'send');
    return last?.isLastCopy === true ? last : undefined;
  }
}
