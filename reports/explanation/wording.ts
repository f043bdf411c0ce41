/** Turns what a run recorded into the short, plain sentences of an explanation. */

import { listed, sentence } from '../format/values.ts';

const wordsOf = (text: string): readonly string[] => text.match(/\S+/g) ?? [];

export const wordCount = (text: string): number => wordsOf(text).length;

export function firstWords(text: string, most: number): string {
  const words = wordsOf(text);
  if (words.length <= most) return text;
  const kept = `${words
    .slice(0, most)
    .join(' ')
    // A number without the rest of its item would read as a whole item.
    .replace(/, \d+$/, '')
    .replace(/[,;:]$/, '')} …`;
  const isOpen = (opening: string, closing: string): boolean => kept.lastIndexOf(opening) > kept.lastIndexOf(closing);
  return `${kept}${isOpen('“', '”') ? '”' : ''}${isOpen('(', ')') ? ')' : ''}`;
}

export const nodeList = (nodes: Iterable<string>): string =>
  listed([...new Set(nodes)].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })));

/** Random ids and digests. A timestamp in ms is shorter, and stays whole so that it can be compared. */
const longId =
  /(?<![\w./-])(?:\d{14,}|(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{12,}|(?=(?:[a-z]*\d+[a-z]){3})[\da-z]{16,})(?![\w-]|\.[a-z])/gi;
const uuid = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi;

/** Nodes quote JSON and ids in their own texts. An id keeps enough characters to tell it from others. */
export const plainText = (text: string): string =>
  text
    .replaceAll(/\\?"([\w-]+)\\?":\s*/g, '$1 ')
    .replaceAll(/\\?"([^"\s]+?)\\?"/g, '$1')
    .replaceAll('{}', 'nothing')
    .replaceAll('{', '(')
    .replaceAll('}', ')')
    .replaceAll(/,(?=[a-z([])/gi, ', ')
    .replaceAll(uuid, (id) => `…${id.slice(-4)}`)
    .replaceAll(longId, (id) => `…${id.slice(-4)}`)
    .replaceAll(/(\d\.\d{3})\d{4,}|(\d{10})\.\d+/g, '$1$2');

const sentenceWordsMax = 38;

/** Leaves out remarks in parentheses, the longest first, and cuts the end only if that is not enough. */
export function shortened(text: string, most: number): string {
  if (wordCount(text) <= most) return text;
  const [remark] = (text.match(/ \([^()…]+\)/g) ?? [])
    .filter((one) => wordCount(one) > 3)
    .sort((a, b) => b.length - a.length);
  return remark === undefined ? firstWords(text, most) : shortened(text.replace(remark, ' (…)'), most);
}

export const plainSentence = (text: string, most = sentenceWordsMax): string =>
  sentence(shortened(plainText(text).replace(/\.$/, ''), most)).replace(/…\.$/, '…');

/** A verb in the third person. In `cars gets`, the first word is who acts. */
const verb = /(?<!\S|the )(?!(?:as|is|its|ms|this|was|yes) )[a-z-]*[a-rtv-z]s(?![\w-]| (?:gets|has) )/;
const object =
  /^ (?:out\b|(?:(?!(?:at|by|for|in|of|on|to|with|after|from) )[a-z]+ )?\w*\d\b(?![.:]\d| (?:more|of|ms)\b))/;

/** One or two words that end the clause, or that a preposition follows: ` commit proof` in ` commit proof for 10`. */
const linking = '(?:after|and|as|at|by|for|from|in|is|of|on|since|that|to|up|with)';
const shortObject = new RegExp(`^(?: (?!(?:${linking}|an?|its?|the)\\b)[a-z-]+){1,2}(?=$|[,;.]| ${linking} )`);
const labelMax = 16;

/** The verb of a clause, with its object if that has a number or is short: `wins term 3`, `votes yes`. Without such a verb, its first word. */
export function labelOf(clause: string): string {
  const found = verb.exec(clause.split(/[(“;:]/)[0] ?? '');
  if (found === null) return /[\p{L}-]{3,}/u.exec(clause.replace(/^the /, ''))?.[0] ?? 'acts';
  const rest = clause.slice(found.index + found[0].length).replace(/^ (?:the|an?)(?= )/, '');
  // By itself, `has` says nothing.
  const completion = found[0] === 'has' ? /^(?: \d+)? [a-z]+/.exec(rest)?.[0] : undefined;
  const numbered = completion !== undefined && /^ \d/.test(rest) ? undefined : object.exec(rest)?.[0];
  const quoted = !['gets', 'sends', 'reports'].includes(found[0])
    ? undefined
    : /^ “[a-z-]+(?=[ ”])/.exec(rest)?.[0].replace('“', '');
  const short = shortObject.exec(rest)?.find((words) => found[0].length + words.length <= labelMax);
  return `${found[0]}${numbered ?? short ?? completion ?? quoted ?? ''}`;
}
