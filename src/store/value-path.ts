/** `value-path.json`: where the bytes of a failure's values were seen. A missing observation proves nothing. */

import { fieldsOf, listOf, textOf, type Json } from '../core/json.ts';
import { observedActions, type ValueObservation } from '../core/value-observation.ts';

export interface ValuePath {
  readonly version: 1;
  /** A simulated run is replayed. Of a real one, the kept files and logs are searched. */
  readonly source: 'replay' | 'files';
  readonly key: string | null;
  /** The values that were searched for. */
  readonly values: readonly Json[];
  /** The other values of the failure. `why` is a clause. */
  readonly skipped: readonly { readonly value: Json; readonly why: string }[];
  readonly encodings: readonly string[];
  /** In the order of time. */
  readonly sightings: readonly ValueObservation[];
  /** How many were left out. Of those that repeat between two starts of a node, the first and the last ones stay. */
  readonly omitted: number;
  /** Why there was no search, or only a partial one, as a clause. */
  readonly problem?: string;
}

function observationFrom(json: Json): readonly ValueObservation[] {
  const { ns, node, action: name, peer, file, from, values, isLastCopy, encoding, excerpt } = fieldsOf(json);
  const action = observedActions.find((known) => known === name);
  if (action === undefined) return [];
  return [
    {
      ...(typeof ns === 'number' && { ns }),
      node: textOf(node),
      action,
      ...(typeof peer === 'string' && { peer }),
      ...(typeof file === 'string' && { file }),
      ...(typeof from === 'string' && { from }),
      values: listOf(values),
      ...(isLastCopy === true && { isLastCopy }),
      ...(typeof encoding === 'string' && { encoding }),
      ...(typeof excerpt === 'string' && { excerpt }),
    },
  ];
}

/** The file may come from anywhere, so a field of another type counts as empty. */
export function valuePathFrom(json: Json): ValuePath {
  const { source, key, values, skipped, encodings, sightings, omitted, problem } = fieldsOf(json);
  return {
    version: 1,
    source: source === 'files' ? source : 'replay',
    key: typeof key === 'string' ? key : null,
    values: listOf(values),
    skipped: listOf(skipped)
      .map(fieldsOf)
      .map(({ value = null, why }) => ({ value, why: textOf(why) })),
    encodings: listOf(encodings).map(textOf),
    sightings: listOf(sightings).flatMap(observationFrom),
    omitted: typeof omitted === 'number' ? omitted : 0,
    ...(typeof problem === 'string' && { problem }),
  };
}
