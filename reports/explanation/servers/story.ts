/** What the parts of a key's story share. */

import type { Json } from '../../../src/core/json.ts';
import { shorten, value } from '../../format/values.ts';
import type { Call } from '../../run/operations.ts';

/** When and where a value can have gone wrong. */
export interface Period {
  /** The call that made the update, or else the first call of the story. */
  readonly first: Call;
  /** Until then the value was seen to be right. */
  readonly goodNs: number;
  /** By then it was wrong. */
  readonly badNs: number;
  readonly nodes: readonly string[];
}

const valueLengthMax = 24;

export const shown = (json: Json): string => (json === null ? 'nothing' : shorten(value(json), valueLengthMax));

export const startOf = ({ invocation }: Call): number => invocation.time;
export const nodeOf = ({ invocation, completion }: Call): string | null => completion?.node ?? invocation.node ?? null;

export const present = <Item>(items: readonly (Item | null | undefined | false)[]): readonly Item[] =>
  items.filter((item): item is Item => item !== null && item !== undefined && item !== false);
