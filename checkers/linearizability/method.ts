/** The interface of the near-linear methods that decide a part. */

import type { CompleteModel } from '../models/model.ts';
import type { Part } from './part.ts';

/**
 * Decides parts of one family of models in near-linear time, without a search. Whenever it answers, the answer is
 * exact. An operation of unknown outcome may have happened at any time after its invocation, or never. A method
 * may ignore `predecessor`: the caller tests its witness against that.
 */
export interface Method {
  /** As results name it: `register-zones`. */
  readonly name: string;
  decide(model: CompleteModel<unknown>, part: Part): MethodAnswer;
}

export type MethodAnswer =
  | {
      readonly kind: 'valid';
      /**
       * A linearization of the part, as indices in it. It contains every operation that returned exactly once, and
       * those of unknown outcome that took effect. Built on demand.
       */
      witness(): Int32Array;
    }
  | {
      readonly kind: 'invalid';
      /**
       * The indices, in increasing order, of operations that are not linearizable even on their own. Set if the method
       * knows the cause, as a starting point for shrinking. It need not be minimal, and may be computed lazily.
       */
      readonly core?: readonly number[] | undefined;
    }
  /** The method can't decide, for example because a value was written twice. The general search has to. */
  | {
      readonly kind: 'inapplicable';
      readonly why: string;
      /** Slower work that may still decide. It pauses between near-linear steps. */
      readonly attempts?: Generator<void, MethodAnswer>;
    };
