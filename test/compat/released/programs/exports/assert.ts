/** What the reference of `clew/assert` has listed. This only has to type-check. */

export {
  always, sometimes, unreachable,
} from 'clew/assert';

export type {
  Details,
} from 'clew/assert';
