/** Recognises a field whose name was probably meant to be another. */

import { distance } from 'fastest-levenshtein';
import { plainName } from './readers/field-reader.ts';

/** Whether the names differ only in case and separators, in the order of two letters, or in one letter (two if `name` is long). */
export function isMisspelling(written: string, name: string): boolean {
  const [a, b] = [plainName(written), plainName(name)];
  const letters = (word: string): string => word.split('').sort().join('');
  return distance(a, b) <= (b.length > 5 || letters(a) === letters(b) ? 2 : 1);
}
