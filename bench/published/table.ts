/** The tables of published results, and of default tests on products. */

import { quote } from '../../src/core/shell.ts';
import type { Case } from './cases.ts';
import { commandOf, hasRightVerdicts, tally, type Trial } from './trials.ts';

const code = (words: readonly string[]): string =>
  words.length === 0 ? 'nothing' : `\`${words.map(quote).join(' ')}\``;

function row(one: Case, trials: readonly Trial[]): readonly string[] {
  const { unsafe, shown, safe, valid } = tally(one, trials);
  const kinds = one.expected.filter((kind) => shown.some(({ found }) => found.includes(kind)));
  const undecided = safe.filter((trial) => trial.valid === 'unknown').length;
  return [
    `[${one.title}](${one.source})`,
    [...new Set(unsafe.map(({ server }) => server))].join(', '),
    `\`${commandOf(one, [])}\``,
    code(one.unsafe),
    `${shown.length} of ${unsafe.length}${kinds.length === 0 ? '' : `: ${kinds.join(', ')}`}`,
    one.safe === undefined ? 'no setting is safe' : code(one.safe),
    one.safe === undefined
      ? ''
      : `${valid.length} of ${safe.length}${undecided === 0 ? '' : `; ${undecided} without a verdict`}`,
  ];
}

function markdown(subject: string, cases: readonly Case[], trials: readonly Trial[]): string {
  const head = [subject, 'tested', 'command', 'unsafe with', 'runs that show it', 'safe with', 'valid runs'];
  const rows = [head, head.map(() => '---'), ...cases.map((one) => row(one, trials))];
  return rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export function productTable(products: readonly Case[], trials: readonly Trial[]): string {
  const right = products.filter((one) => hasRightVerdicts(one, trials)).length;
  const summary = `The default test gave the right verdicts on ${right} of these ${products.length} products.`;
  return `${summary}\n\n${markdown('product', products, trials)}`;
}

export function tableOf(cases: readonly Case[], trials: readonly Trial[]): string {
  const tallies = cases.map((one) => tally(one, trials));
  const reproduced = tallies.filter(({ shown }) => shown.length > 0).length;
  const dates = [
    ...new Set(tallies.flatMap(({ unsafe, safe }) => [...unsafe, ...safe].map(({ date }) => date))),
  ].toSorted();
  return [
    `Clew reproduced ${reproduced} of these ${cases.length} results${dates.length === 0 ? '' : ` (${dates.join(', ')})`}.`,
    '',
    markdown('published result', cases, trials),
  ].join('\n');
}
