/** Finds the fields of a user's records that Clew would not read. */

import { isMisspelling } from '../history/misspelling.ts';
import { plainName } from '../history/readers/field-reader.ts';
import { warnOnce } from '../core/inputs/warnings.ts';

/** For each field of a record, the names that other tools give it, in lower case and without separators. */
export type Synonyms<Fields> = Readonly<Record<Fields extends unknown ? keyof Fields : never, readonly string[]>>;

/** A status of 2xx, or a word for a success. 0 is not among them: in a browser, it is the status without a response. */
const success = /^(?:2\d\d(?: [a-z -]+)?|ok|true|success(?:ful)?|succeeded|done|completed?|committed)$/i;

/** Whether a property that stands for `field` says only what Clew assumes without it: that the operation has succeeded. */
function saysSuccess(field: string, name: string, value: unknown): boolean {
  if (field === 'error' || (field === 'outcome' && plainName(name) === 'failed')) return !value;
  if (field !== 'outcome') return false;
  const isFlag = ['ok', 'success'].includes(plainName(name));
  if (isFlag && value === 1) return true;
  return ['string', 'number', 'boolean'].includes(typeof value) && success.test(String(value));
}

/**
 * Returns a function that says what is wrong with a record that lacks a field and has it under another name; otherwise
 * null. Any other unknown field gets one warning, and so does one that only tells of a success.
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
      const meant = meanings.getOrInsertComputed(name, () => [...known].filter((field) => mayMean(name, field)));
      const value: unknown = Reflect.get(record, name);
      const missing = meant.find((field) => !(field in record) && !saysSuccess(field, name, value));
      // Jepsen's name for the outcome. With any other value it may be a field of the user's.
      const isFailedType = name === 'type' && !('outcome' in record) && (value === 'fail' || value === 'info');
      if (isFailedType) return 'has "type" but no "outcome": rename that field';
      if (missing === 'outcome' && value !== 'fail' && value !== 'info')
        return `has "${name}" but no "outcome", and may have failed: add outcome: 'ok', 'fail' or 'info'`;
      if (missing !== undefined) return `has "${name}" but no "${missing}": rename that field`;
      if (isNew) warnOnce(`Clew does not read the field "${name}" of an operation, only ${[...known].join(', ')}`);
    }
    return null;
  };
}
