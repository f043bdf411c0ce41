/** The report's timeline of who held locks or permits, with violations marked. */

import type { DataVerdict, Finding } from '../../../checkers/data/data-checker.ts';
import type { Mark, Picture } from '../../../checkers/picture.ts';
import { formatValue } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { pairs } from '../../history/pairs.ts';
import { excessOf, holdingsOf, type Holding } from './holdings.ts';

const states = {
  'sure that it holds it': 'blue',
  'has not released it, but may have lost it': 'grey',
  'too many holders, or one lost it too soon': 'red',
  'a write was refused, since a later holder had written': 'amber',
} as const;
type State = keyof typeof states;

/** Without a lease, it may be held for ever. */
const orEnd = (to: number): number | null => (to === Infinity ? null : to);

const indexOf = ({ acquire }: Holding): number => acquire.invocation.index;

function marksOf(holding: Holding): readonly Mark[] {
  const { process, token, acquire, sure, until } = holding;
  const marks: Mark[] = [];
  let at = acquire.completion?.time ?? 0;
  const add = (state: State, to: number): void => {
    const name = `process ${process}, token ${formatValue(token)}`;
    const mark = { name, state, from: at, to: orEnd(to), label: formatValue(token), operations: [indexOf(holding)] };
    if (to > at) marks.push(mark);
    at = Math.max(at, to);
  };
  for (const span of sure) {
    add('has not released it, but may have lost it', span.from);
    add('sure that it holds it', span.until);
  }
  // Some holders never release.
  if (until < Infinity) add('has not released it, but may have lost it', until);
  return marks;
}

/** Marks the intervals in which all holders of a finding overlapped, and those in which a lease was lost too soon. */
function wrongIn(holdings: readonly Holding[], findings: readonly Finding[]): readonly Mark[] {
  const wrong = (from: number, to: number, operations: readonly number[]): Mark => {
    return { name: 'wrong', state: 'too many holders, or one lost it too soon', from, to: orEnd(to), operations };
  };
  const together = findings.flatMap(({ kind, operation, others }) => {
    const named = kind === 'together' ? holdings.filter((one) => [operation, ...others].includes(indexOf(one))) : [];
    const excess = excessOf(named, named.reduce((sum, { permits }) => sum + permits, 0) - 1);
    return excess.map(({ from, until }) => wrong(from, until, named.map(indexOf)));
  });
  const lost = holdings.flatMap((holding) => {
    const from = holding.refused?.completion?.time ?? Infinity;
    const until = holding.sure.at(-1)?.until ?? 0;
    // A holder stops being sure when it releases, so a refused release leaves no interval.
    const isFound = findings.some(({ operation }) => operation === holding.refused?.invocation.index);
    return from < until || isFound ? [wrong(from, Math.max(from, until), [indexOf(holding)])] : [];
  });
  return [...together, ...lost];
}

export function holdersPicture(history: History, { findings }: Pick<DataVerdict, 'findings'>): Picture {
  const things = [...Map.groupBy(pairs(history), ({ invocation }) => invocation.key ?? '')].map(([name, own]) => {
    const holdings = holdingsOf(own);
    const wrong = wrongIn(holdings, findings);
    const refused = own.flatMap(({ invocation: { process, index }, completion }): readonly Mark[] => {
      if (completion?.type !== 'fail' || completion.error !== 'old token') return [];
      const state = 'a write was refused, since a later holder had written';
      return [{ name: `process ${process}`, state, from: completion.time, label: '✗', operations: [index] }];
    });
    return { name, marks: [...wrong, ...holdings.flatMap(marksOf), ...refused], wrong: wrong.length };
  });
  return {
    title: 'Who held what',
    legend: 'Each lane is a lock or semaphore. Each bar is a holder, with its token.',
    states,
    lanes: things
      .sort((a, b) => b.wrong - a.wrong || a.name.localeCompare(b.name, 'en', { numeric: true }))
      .map(({ name, marks }) => ({ name, marks })),
  };
}
