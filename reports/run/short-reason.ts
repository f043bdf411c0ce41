/** Shortens the sentence at the top of a report. The card of the finding then has all of it. */

import { whyEnded } from '../../src/core/printed.ts';
import type { Summary } from './summary.ts';

/** About two lines. */
const reasonMax = 160;
const listMax = 24;

/** `[1,2,…,9]`. It keeps the elements that the rest of the sentence names. */
function shortList(list: string, named: ReadonlySet<string>): string {
  if (list.length <= listMax) return list;
  const items = list.slice(1, -1).split(',');
  const kept = items.map((item, i) => (i < 2 || i === items.length - 1 || named.has(item.trim()) ? item : '…'));
  return `[${kept.filter((item, i) => item !== '…' || kept[i - 1] !== '…').join(',')}]`;
}

/** Of a long quotation of a program's last output, it keeps the error that also names the failure's class. */
export function shortCrash(sentence: string): string {
  const ended = sentence.length > reasonMax ? whyEnded(sentence, { withErrorField: true }) : null;
  return ended?.isError === true ? `${ended.how}: ${ended.line}` : sentence;
}

export function shortReason({ reason, briefReason: claim }: Pick<Summary, 'reason' | 'briefReason'>): string {
  if (claim === null) return shortCrash(reason);
  if (reason.length <= reasonMax) return reason;
  if (claim.length <= reasonMax) return claim;
  const lists = /\[[^[\]{}]*\]/g;
  const named = new Set(claim.replaceAll(lists, ' ').split(/[\s,;]+/));
  return claim.replaceAll(lists, (list) => shortList(list, named));
}
