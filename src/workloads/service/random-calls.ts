/** Generates random calls of a service's own operations from the fast-check arbitraries in its definition. */

import type { AnyOperation, AnyPromises } from '../../definitions/operations/promises.ts';
import { isObject, type Json } from '../../core/json.ts';
import { requirePeers } from '../../core/peer-packages.ts';
import { family, key, uniform } from '../../core/random.ts';
import { fastCheck, sampleArbitrary } from '../sample-arbitrary.ts';

/** The service and the model get plain JSON. */
const plain = (value: unknown): Json => JSON.parse(JSON.stringify(value ?? null)) as Json;

/** The generated arguments of the `ordinal`-th call. Some may refer to earlier results. */
export function drawArguments({ arguments: drawn = [] }: AnyOperation, seed: number, ordinal: number): readonly Json[] {
  if (drawn.length === 0) return [];
  requirePeers('drawing arguments');
  const [values = []] = sampleArbitrary(fastCheck().tuple(...drawn), key(seed, 'arguments', ordinal) | 0, 1);
  return values.map(plain);
}

/** The operations whose results the arguments refer to. */
export function namedIn(value: Json): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  const named = isObject(value) ? value['$resultOf'] : undefined;
  return typeof named === 'string' ? [named] : Object.values(value as Readonly<Record<string, Json>>).flatMap(namedIn);
}

type CallDrawer = (
  seed: number,
  ordinal: number,
  isAnswered: (f: string) => boolean,
) => { readonly f: string; readonly args: readonly Json[] };

/**
 * Generates calls. If an argument needs the result of an operation that has not returned yet, generates that operation
 * instead.
 */
export function callDrawer(promises: AnyPromises): CallDrawer {
  const draw = operationDrawer(promises);
  return (seed, ordinal, isAnswered) => {
    const tried = new Set<string>();
    let f = draw(seed, ordinal);
    for (;;) {
      const operation = promises.operations[f];
      const args = operation === undefined ? [] : drawArguments(operation, seed, ordinal);
      const missing = args.flatMap(namedIn).find((name) => !isAnswered(name));
      tried.add(f);
      if (missing === undefined || tried.has(missing) || !(missing in promises.operations)) return { f, args };
      f = missing;
    }
  };
}

const choices = family('operation');

/** Picks operations in proportion to their weights. */
export function operationDrawer({ operations }: AnyPromises): (seed: number, ordinal: number) => string {
  const weighed = Object.entries(operations).map(([name, { weight = 1 }]) => ({ name, weight }));
  const total = weighed.reduce((sum, { weight }) => sum + weight, 0);
  return (seed, ordinal) => {
    let left = uniform(choices(seed), ordinal) * total;
    return weighed.find(({ weight }) => (left -= weight) < 0)?.name ?? weighed[0]?.name ?? '';
  };
}
