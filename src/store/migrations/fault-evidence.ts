/** Converts what the nemesis has recorded of a fault's effect. A history has no version, and may come without its run. */

import type { Fields, Json } from '../../core/json.ts';

/** 0.1.0 has the field `bit` in place of `effect`. */
const effectsOfBit = new Map<Json | undefined, string>([
  [true, 'observed'],
  [false, 'absent'],
  ['unobserved', 'unknown'],
]);

/** Up to 0.4.0, listed faults were stored as `observed`. Only these details tell them from measured ones. */
const assumed: readonly unknown[] = ['as the plan lists it', 'as the plan says'];

/** `unmeasured` is the evidence that such a fault has today. */
export function migrateFaultEvidence(evidence: Fields, unmeasured: Fields): Fields {
  if (assumed.includes(evidence['detail'])) return { ...evidence, ...unmeasured };
  const effect = effectsOfBit.get(evidence['bit']);
  return effect === undefined ? evidence : { effect, ...evidence };
}
