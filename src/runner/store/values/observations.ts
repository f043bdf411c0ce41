/** Turns what a search has found into the observations of a run's file: a limited number, as printable text, without secrets. */

import type { ValueObservation } from '../../../core/value-observation.ts';
import type { Context, RawObservation } from '../../../core/value-search.ts';
import type { SecretMasker } from '../../secrets/secret-masker.ts';

const observationsMax = 1000;
/** On each side of the value. */
const excerptLength = 80;

/** Traffic is left out before the changes of files, and late observations before early ones. */
export function withinLimit(observations: readonly RawObservation[]): readonly RawObservation[] {
  const seen = new Set<string>();
  const ranked = observations.map((observation) => {
    const { node, action, peer, value } = observation;
    const name = JSON.stringify([node, action, peer, value]);
    const rank = !seen.has(name) ? 0 : peer === undefined ? 1 : 2;
    seen.add(name);
    return { observation, rank };
  });
  ranked.sort((a, b) => a.rank - b.rank);
  const kept = new Set(ranked.slice(0, observationsMax).map(({ observation }) => observation));
  return observations.filter((observation) => kept.has(observation));
}

/** Values that one call has moved share an observation. `hide` replaces the secrets of a service's recording. */
export async function storedObservations(
  found: readonly RawObservation[],
  masker: SecretMasker,
  hide: (text: string) => string,
): Promise<readonly ValueObservation[]> {
  await masker.collect([...new Set(found.map(({ context }) => context?.join('')))].join('\n'));
  const observations: ValueObservation[] = [];
  let lastPlace = '';
  for (const { value, context, ...fields } of found) {
    const place = JSON.stringify(fields);
    const last = observations.at(-1);
    if (last !== undefined && place === lastPlace && !last.values.includes(value))
      observations[observations.length - 1] = { ...last, values: [...last.values, value] };
    else
      observations.push({ ...fields, values: [value], ...(context && { excerpt: excerptOf(context, masker, hide) }) });
    lastPlace = place;
  }
  return observations;
}

/** The whole context is masked first, since a part of a secret, or one without its label, would be missed. */
function excerptOf(context: Context, masker: SecretMasker, hide: (text: string) => string): string {
  const masked = masker.mask(context.join(''));
  const [start, end] = [context[0].length, masked.length - context[2].length];
  const [before, after] = [hide(masked.slice(0, start)), hide(masked.slice(end))];
  const text = before.slice(-excerptLength) + masked.slice(start, end) + after.slice(0, excerptLength);
  return text.replaceAll(/[^ -~]+/g, '·').replaceAll(/ {2,}/g, ' ');
}
