/** Notices a store that is too narrow for the values of eight digits that servers get, such as a 16-bit column. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { Json } from '../../core/json.ts';
import { hasValueOffset } from '../../core/value-offset.ts';
import type { Pair } from '../../history/pairs.ts';
import type { AccessesOf } from '../../workloads/accesses.ts';

const rangeError = /out of range|overflow|too (?:long|large|big)/i;

/** Such a store shows in the first calls. */
const callsMax = 1000;

/** Null unless values were changed or rejected, and none came back that such a store would have changed. */
export function valueRangeVerdict(calls: Iterable<Pair>, accessesOf: AccessesOf): Verdict | null {
  const [written, returned] = [new Set<Json>(), new Set<Json>()];
  let isRejected = false;
  let count = 0;
  for (const call of calls) {
    if (count++ === callsMax) break;
    for (const { kind, value } of accessesOf(call)) {
      if (kind === 'read' || kind === 'take' || kind === 'poll') for (const one of [value].flat()) returned.add(one);
      else if (kind !== 'mismatch' && hasValueOffset(value)) {
        written.add(value);
        isRejected ||= rangeError.test(call.completion?.error ?? '');
      }
    }
  }
  const numbers = [...returned].filter((value) => typeof value === 'number');
  if (written.size === 0 || numbers.some((value) => written.has(value) && Math.fround(value) !== value)) return null;
  if (!isRejected && numbers.every((value) => written.has(value))) return null;
  const summary = `Values of eight digits were ${isRejected ? 'rejected' : 'not read back as they were written'}.`;
  return {
    valid: true,
    summary,
    warning: `${summary} If the system or its client can't store them, add "smallValues: true" to the definition.`,
  };
}
