/** Finds the fields of a user's records that Clew would not read. */

import { isMisspelling } from '../history/misspelling.ts';
import { plainName } from '../history/readers/field-reader.ts';
import { warnOnce } from '../core/inputs/warnings.ts';

/** For each field of a record, the names that other tools give it, in lower case and without separators. */
export type Synonyms<Fields> = Readonly<Record<Fields extends unknown ? keyof Fields : never, readonly string[]>>;

/**
 * Returns a function that says what is wrong with a record that lacks a field and has it under another name; otherwise
 * null. Any other unknown field gets one warning.
 */
export function checkFieldNames(
  fields: Readonly<Record<string, readonly string[]>>,
): (record: object) => string | null {
  const known = new Set(Object.keys(fields));
  const meanings = new Map<string, readonly string[]>();
  // Every other letter would be a misspelling of `f`.
  const mayMean = (name: string, field: string): boolean =>
    [field, ...(fields[field] ?? [])].includes(plainName(name)) || (field.length > 2 && isMisspelling(name, field));
  return (record) => {
    for (const name in record) {
      if (known.has(name) || Reflect.get(record, name) === undefined) continue;
      const isNew = !meanings.has(name);
      const meant = meanings.get(name) ?? [...known].filter((field) => mayMean(name, field));
      meanings.set(name, meant);
      const missing = meant.find((field) => !(field in record));
      if (missing !== undefined) return `has "${name}" but no "${missing}": rename that field`;
      // Jepsen's name for the outcome. With any other value it may be a field of the user's.
      if (name === 'type' && !('outcome' in record) && ['fail', 'info'].includes(Reflect.get(record, name) as string))
        return 'has "type" but no "outcome": rename that field';
      if (isNew) warnOnce(`Clew does not read the field "${name}" of an operation, only ${[...known].join(', ')}`);
    }
    return null;
  };
}
