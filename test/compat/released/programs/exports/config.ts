/** What the reference of `clew/config` has listed. This only has to type-check. */

export {
  defineConfig,
} from 'clew/config';

export type {
  Acceptance, ClewConfig,
} from 'clew/config';
