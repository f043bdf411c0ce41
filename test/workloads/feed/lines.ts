/** The operations of the workload `feed`, for histories in tests. */

import type { Fields, Json } from '../../../src/core/json.ts';
import { did, type Line } from '../../checkers/build.ts';

export type Change = readonly [position: Json, key: string, value: Json];

export const request = (...changes: readonly Change[]) => ({ changes: changes.map(([, key, value]) => [key, value]) });
export const changed = (...changes: readonly Change[]): Line[] => did(0, 'change', request(...changes), changes);
export const watched = (messages: readonly Json[], more: Fields = {}): Line[] =>
  did(1, 'watch', null, [{ stream: 1, messages, ...more }]);
/** One message for each change. */
export const each = (...changes: readonly Change[]): readonly Json[] =>
  changes.map((change) => ({ changes: [change] }));
