/**
 * Finds the messages about one subject, such as `transaction 80`. If a violated invariant names a transaction, these
 * explain more than the last messages that the node received.
 */

import { isFields, isList } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';

interface Thing {
  /** The name of the field in messages. */
  readonly name: string;
  readonly number: number | string;
}

/** What a sentence names by a word and a number: `transaction 80`, `saga s10`, but not `prepared 6.1`. */
export const thingsIn = (text: string): readonly Thing[] =>
  [...text.matchAll(/\b([a-z]{3,}) ([a-z]?\d+)\b(?!\.\d)/g)].map(([, name = '', id = '']) => ({
    name,
    number: /^\d/.test(id) ? Number(id) : id,
  }));

/**
 * What a message says about a subject: the request's name and its boolean fields. Empty if the request has no name, and
 * null if the message is not about the subject. A list that merely contains the number does not count.
 */
export function statementAbout({ name, number }: Thing, json: Json, f = ''): string | null {
  if (isList(json)) {
    for (const item of json) {
      const statement = statementAbout({ name, number }, item, f);
      if (statement !== null) return statement;
    }
    return null;
  }
  if (!isFields(json)) return null;
  const named = typeof json['f'] === 'string' ? json['f'] : f;
  if (json[name] === number) {
    const plain = Object.entries(json).filter(([, held]) => typeof held === 'boolean');
    return named === ''
      ? ''
      : [named, ...plain.map(([field, held]) => `${field} ${held === true ? 'yes' : 'no'}`)].join(', ');
  }
  return statementAbout({ name, number }, Object.values(json), named);
}

export const wordsIn = (text: string): readonly string[] => text.match(/[\p{L}\p{N}_-]+/gu) ?? [];

/** Returns a test for whether a text contains this string as a whole word. */
export function naming(phrase: string): (text: string) => boolean {
  const escaped = phrase.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`);
  const isNamed = new RegExp(String.raw`(?<![\w.-])${escaped}(?![\w-]|\.\w)`);
  return (text) => isNamed.test(text);
}
