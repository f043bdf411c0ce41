import { byKey, impossible, type ModelOperation, type OwnModel } from '../../checkers/models/model.ts';
import { nondeterministic } from '../../checkers/models/nondeterministic.ts';
import type { DataType, Numbers } from './data-types.ts';

/** The model has only `init` and `step`, and `partition` where the type has keys. */
export function modelOf({ init, keys, apply, expire }: DataType<unknown>): OwnModel<unknown> {
  const step = (state: unknown, { f, input, output, outcome }: ModelOperation): unknown => {
    const [next, expected] = apply(state, f, input as Numbers);
    if (outcome !== 'ok') return next;
    const actual = output as Numbers;
    return actual.length === expected.length && expected.every((item, i) => item === actual[i]) ? next : impossible;
  };
  if (expire === undefined) return { init, step, ...(keys !== undefined && { partition: byKey }) };
  return nondeterministic({
    init,
    step(state, operation) {
      const expired = expire(state);
      const states = expired === null ? [state] : [state, expired];
      return states.map((each) => step(each, operation)).filter((next) => next !== impossible);
    },
  });
}
