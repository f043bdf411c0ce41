/**
 * Measures the share of keys on which replicas agree during a simulated run, for systems whose replicas may diverge.
 * Keys that have been idle for a while count only if their replicas differ: otherwise a store with many old keys would
 * always be near 100 %.
 */

import type { Measured } from '../../../checkers/data/data-checker.ts';
import type { ClusterState, SystemFace } from '../../definitions/protocol.ts';

/** A key counts for this long after any replica of it has changed. */
const quietAfterS = 1;

export interface AgreementWatch {
  /** Samples all nodes. `timeS` is the time since the test started. */
  look(timeS: number): void;
  /** In percent. Each value holds until the next. */
  readonly measured: readonly Measured[];
}

/** `nodes` is null if the cluster can't inspect them; then nothing is measured. */
export function agreementWatch({ idiom }: Pick<SystemFace, 'idiom'>, nodes: ClusterState | null): AgreementWatch {
  const measured: Measured[] = [];
  const known = new Map<string, { readonly copies: string; readonly sinceS: number }>();
  const copies = idiom?.copies;
  const look = (timeS: number): void => {
    if (copies === undefined || nodes === null) return;
    const up = nodes.nodes.flatMap((node) => {
      const state = nodes.node(node);
      return state === null ? [] : [{ node, state, held: copies.look(state) }];
    });
    let [agreed, counted] = [0, 0];
    for (const key of new Set(up.flatMap(({ held }) => [...held.keys()]))) {
      const some = up
        .filter(({ node, state }) => copies.keepers?.(state, key).includes(node) ?? true)
        .map(({ held }) => held.get(key) ?? '');
      const isAgreed = new Set(some).size <= 1;
      const text = some.join('\n');
      const before = known.get(key);
      const sinceS = before?.copies === text ? before.sinceS : timeS;
      known.set(key, { copies: text, sinceS });
      if (isAgreed && timeS - sinceS > quietAfterS) continue;
      counted++;
      if (isAgreed) agreed++;
    }
    const value = counted === 0 ? 100 : Math.round((100 * agreed) / counted);
    if (measured.at(-1)?.value !== value) measured.push({ time: Math.round(timeS * 1e9), value });
  };
  return { look, measured };
}
