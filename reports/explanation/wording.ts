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
    .replace(/[,;:]$/, '')} …`;
  const isOpen = (opening: string, closing: string): boolean => kept.lastIndexOf(opening) > kept.lastIndexOf(closing);
  return `${kept}${isOpen('“', '”') ? '”' : ''}${isOpen('(', ')') ? ')' : ''}`;
}

export const nodeList = (nodes: Iterable<string>): string =>
  listed([...new Set(nodes)].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })));

/** Random ids, digests and timestamps. */
const longId = /(?<![\w./-])(?:\d{13,}|(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{12,}|(?=(?:[a-z]*\d+[a-z]){3})[\da-z]{16,})\b/gi;

/** Nodes quote JSON and ids in their own texts. An id keeps enough characters to tell it from others. */
export const plainText = (text: string): string =>
  text
    .replaceAll(/\\?"([\w-]+)\\?":\s*/g, '$1 ')
    .replaceAll(/\\?"([^"\s]+?)\\?"/g, '$1')
    .replaceAll('{}', 'nothing')
    .replaceAll('{', '(')
    .replaceAll('}', ')')
    .replaceAll(/,(?=[a-z([])/gi, ', ')
    .replaceAll(longId, (id) => `…${id.slice(-4)}`)
    .replaceAll(/(\d\.\d{3})\d{4,}/g, '$1');

/** A node's own account may be longer than other sentences, since its inputs often show the bug. */
const sentenceWordsMax = 32;

export const plainSentence = (text: string): string =>
  sentence(firstWords(plainText(text).replace(/\.$/, ''), sentenceWordsMax)).replace(/…\.$/, '…');
