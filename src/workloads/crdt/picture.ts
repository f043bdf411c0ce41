/** The report's timeline of CRDTs: the replicas of each object side by side, with divergent states marked. */

import { reportedState } from '../../../checkers/eventual/strong-eventual.ts';
import type { Mark, Picture } from '../../../checkers/picture.ts';
import type { DataVerdict } from '../../../checkers/data/data-checker.ts';
import { canonical, formatValue } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { comparable, valueTypeIn } from '../../../checkers/eventual/values.ts';

const states = {
  'has seen all known updates': 'green',
  'lacks updates that another copy has': 'grey',
  'has seen the same updates as another copy, but is in a different state': 'red',
  'does not match its updates': 'amber',
  'was read without its updates': 'blue',
} as const;
type State = keyof typeof states;

interface Bar {
  readonly node: string;
  readonly from: number;
  to: number;
  /** Null if the response had only the state. */
  readonly seen: ReadonlySet<string> | null;
  /** The same for equal states. */
  readonly state: string;
  readonly label: string;
  readonly behind: boolean;
  readonly operations: number[];
}

/** One bar for each run of responses in which a node had the same state. */
function barsOf(operations: readonly Pair[]): readonly Bar[] {
  const known = new Set<string>();
  const bars: Bar[] = [];
  const last = new Map<string, Bar>();
  for (const { invocation, completion } of operations) {
    const answer = completion?.type === 'ok' ? reportedState(completion.value) : null;
    if (completion?.type !== 'ok' || (answer === null && invocation.f !== 'read')) continue;
    const node = completion.node ?? invocation.node ?? '?';
    const seen = answer && new Set(answer.seen.map(canonical));
    const value = answer === null ? completion.value : answer.state;
    const state = comparable(value, valueTypeIn(invocation.key));
    const before = last.get(node);
    if (before !== undefined) before.to = completion.time;
    for (const id of seen ?? []) known.add(id);
    if (before?.state === state && before.seen?.size === seen?.size) {
      before.operations.push(invocation.index);
      continue;
    }
    const bar = {
      node,
      from: completion.time,
      to: completion.time,
      seen,
      state,
      behind: (seen?.size ?? 0) < known.size,
    };
    const begun = { ...bar, label: formatValue(value), operations: [invocation.index] };
    bars.push(begun);
    last.set(node, begun);
  }
  return bars;
}

export function crdtPicture(history: History, { findings }: Pick<DataVerdict, 'findings'>): Picture {
  const wrong = new Set(findings.map(({ operation }) => operation));
  const calls = pairs(history).filter(({ invocation }) => invocation.key !== undefined);
  const lanes = [...Map.groupBy(calls, ({ invocation }) => invocation.key ?? '')].map(([name, operations]) => {
    const inTime = operations.toSorted((a, b) => (a.completion?.index ?? 0) - (b.completion?.index ?? 0));
    const bars = barsOf(inTime);
    const bySeen = Map.groupBy(
      bars.filter(({ seen }) => seen !== null),
      ({ seen }) => canonical([...(seen ?? [])].sort()),
    );
    const torn = new Set(
      [...bySeen.values()].filter((some) => new Set(some.map(({ state }) => state)).size > 1).flat(),
    );
    const stateOf = (bar: Bar): State => {
      if (torn.has(bar)) return 'has seen the same updates as another copy, but is in a different state';
      if (bar.operations.some((index) => wrong.has(index))) return 'does not match its updates';
      if (bar.seen === null) return 'was read without its updates';
      return bar.behind ? 'lacks updates that another copy has' : 'has seen all known updates';
    };
    const marks = bars.map((bar): Mark => {
      const { node, from, to, label, operations: shownBy } = bar;
      return { name: node, state: stateOf(bar), from, to, label, operations: shownBy };
    });
    const bad = marks.filter(({ state }) => states[state as State] === 'red' || states[state as State] === 'amber');
    return { name, marks: marks.toSorted((a, b) => (a.name < b.name ? -1 : 1)), bad: bad.length };
  });
  return {
    title: 'The copies side by side',
    legend: 'Each lane is an object, with a row for each node. Each bar is a state of that node’s copy.',
    states,
    lanes: lanes.sort((a, b) => b.bad - a.bad).map(({ name, marks }) => ({ name, marks })),
  };
}
