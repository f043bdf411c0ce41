/** Decides what becomes of a field that a type does not have. */

import { isNearMiss, nearestName } from '../errors.ts';
import type { Place } from './place.ts';
import type { Rules } from './rules.ts';
import { isRequired, type Fields, type Schema } from './schema.ts';
import { isPlain } from './values.ts';

/**
 * Refuses it, since it may be a check or a fault that the user counts on. In a callback's result, and in an object with
 * the user's own state, only a near miss and a name that belongs elsewhere are refused.
 * Returns the refusals that have to wait until the known fields are checked, since a missing one says more.
 */
export function checkNames(
  object: Readonly<Record<string, unknown>>,
  fields: Fields,
  rules: Rules,
  place: Place,
  fits: (schema: Schema, value: unknown) => boolean,
): readonly (() => void)[] {
  const later: (() => void)[] = [];
  const isInstance = !isPlain(object);
  const names = Object.keys(object);
  if (isInstance) names.push(...Object.getOwnPropertyNames(Reflect.getPrototypeOf(object)));
  for (const name of names) {
    if (Object.hasOwn(fields, name) || rules.extraNames?.includes(name) === true) continue;
    const { elsewhere = {}, unknownNames = isInstance ? 'own' : 'reported' } = rules;
    const similar = [...Object.keys(fields), ...(rules.movedNames ?? [])].filter((known) => isNearMiss(name, known));
    const isElsewhere = Object.hasOwn(elsewhere, name);
    if ((unknownNames === 'own' && similar.length === 0 && !isElsewhere) || object[name] === undefined) continue;
    const meant = similar.find((known) => object[known] === undefined && fits(fields[known] ?? 'any', object[name]));
    const here = place.at(name);
    const problem = `unknown field "${here.path}"`;
    const suggestion = meant ?? similar[0] ?? (name.length > 5 ? nearestName(name, Object.keys(fields)) : undefined);
    const question = suggestion === undefined ? '' : `; did you mean "${suggestion}"?`;
    if (isElsewhere) here.refuse(`${problem}: ${elsewhere[name] ?? ''}`);
    else if (unknownNames === 'refused' || place.options.isStrict === true)
      here.refuse(`${problem}${question} (known: ${Object.keys(fields).join(', ')})`);
    else if (meant !== undefined && (unknownNames !== 'own' || isRequired(fields[meant] ?? 'any')))
      here.refuse(problem + question);
    else if (unknownNames !== 'own' && !place.isInResult)
      later.push(() => here.refuse(`${problem}${question || ': remove it, since Clew would ignore it'}`));
    else if (meant !== undefined || unknownNames !== 'own') here.warn(`Clew ignores the ${problem}${question}`);
  }
  return later;
}
