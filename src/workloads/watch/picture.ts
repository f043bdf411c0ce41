/** The report's view of which revisions each watcher received. */

import type { Finding } from '../../../checkers/finding.ts';
import type { Lane, Mark, Picture } from '../../../checkers/picture.ts';
import { isFields, formatValue, type Fields } from '../../core/json.ts';
import type { History, Json } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';

const states = {
  received: 'blue',
  'not among its keys': 'grey',
  'seen in a list of all entries': 'green',
  'reported as compacted': 'amber',
  'not received, though its key changed': 'red',
} as const;
type State = keyof typeof states;

/** What one response shows about the revisions from `from` to before `until`. */
interface Answer {
  readonly kind: 'changes' | 'list' | 'compacted';
  readonly from: number;
  readonly until: number;
  /** The revisions that it contains. */
  readonly revisions: ReadonlySet<number>;
  readonly operation: number;
}

interface Change {
  readonly key: string;
  /** `k1 = 5`. */
  readonly text: string;
}

const answerOf = ({ completion }: Pair): Fields | null =>
  completion?.type === 'ok' && isFields(completion.value) ? completion.value : null;

type Listed = readonly [revision: number, key: string, value: Json];

const isListed = (change: Json): change is Listed => Array.isArray(change) && typeof change[1] === 'string';

/** The changes in a response; none if it is of another kind. */
const listed = ({ changes = null }: Fields): readonly Listed[] =>
  Array.isArray(changes) ? (changes as readonly Json[]).filter(isListed) : [];

/** By revision, what it did. */
function changesOf(calls: readonly Pair[]): ReadonlyMap<number, Change> {
  const known = new Map<number, Change>();
  const add = (revision: number, key: string, to: Json): void => {
    if (!Number.isSafeInteger(revision)) return;
    known.set(revision, { key, text: to === null ? `${key} deleted` : `${key} = ${formatValue(to)}` });
  };
  for (const call of calls) {
    const { key, value: argument } = call.invocation;
    const answer = answerOf(call) ?? {};
    if (answer['isDone'] === true && key !== undefined) add(Number(answer['revision']), key, argument);
    for (const change of listed(answer)) add(...change);
  }
  return known;
}

function responseOf(call: Pair): Answer {
  const answer = answerOf(call) ?? {};
  const { from = 1, next, compacted, revision } = answer;
  const kind = 'entries' in answer ? 'list' : compacted === undefined ? 'changes' : 'compacted';
  const until = kind === 'list' ? Number(revision) + 1 : Number(compacted ?? next);
  const revisions = new Set(listed(answer).map(([at]) => at));
  return { kind, from: Number(from), until, revisions, operation: call.invocation.index };
}

/** The revision that the first wrong response concerns; null if there is none. */
function wrongRevision(calls: readonly Pair[], [first]: readonly Finding[]): number | null {
  const wrong = calls.find(({ invocation }) => invocation.index === first?.operation);
  const { revision, from } = (wrong && answerOf(wrong)) ?? {};
  return [revision, from].find((at) => typeof at === 'number') ?? null;
}

/**
 * The number of revisions drawn. They are centred on a wrong, missed or compacted revision; otherwise they are the last
 * ones.
 */
const revisionsMax = 60;

export function watchPicture(
  history: History,
  { findings = [] }: { readonly findings?: readonly Finding[] } = {},
): Picture {
  const calls = pairs(history);
  const changes = changesOf(calls);
  const watches = calls.filter((call) => call.invocation.f === 'watch' && answerOf(call) !== null);
  const byWatcher = Map.groupBy(watches, ({ invocation: { process, value } }) => {
    return `process ${process}${value === '' ? '' : `, ${formatValue(value)}…`}`;
  });
  const watchers = Array.from(byWatcher, ([name, own]) => {
    const { value } = own[0]?.invocation ?? {};
    return { name, prefix: typeof value === 'string' ? value : '', answers: own.map(responseOf) };
    // A watcher that has only seen a list has received no changes yet.
  }).filter(({ answers }) => answers.some(({ kind }) => kind !== 'list'));
  type Watcher = (typeof watchers)[number];

  const markAt = ({ prefix, answers }: Watcher, at: number): readonly Mark[] => {
    const about = answers.filter(({ from, until }) => from <= at && at < until);
    const answer = about.find(({ kind }) => kind !== 'list') ?? about[0];
    if (answer === undefined) return [];
    const { kind, revisions, operation } = answer;
    const { key, text } = changes.get(at) ?? { key: null, text: 'unknown' };
    const ofChanges = (): State => {
      if (revisions.has(at)) return 'received';
      return key?.startsWith(prefix) === true ? 'not received, though its key changed' : 'not among its keys';
    };
    const state: State =
      kind === 'list' ? 'seen in a list of all entries' : kind === 'compacted' ? 'reported as compacted' : ofChanges();
    return [{ name: `revision ${at}: ${text}`, state, from: at, to: at + 1, operations: [operation] }];
  };

  const latest = Math.max(...changes.keys(), 1);
  const missed = [...changes.keys()].filter((at) =>
    watchers.some((watcher) => markAt(watcher, at)[0]?.state === 'not received, though its key changed'),
  );
  const lost = watchers.flatMap(({ answers }) => answers.filter(({ kind }) => kind === 'compacted'));
  const centre =
    wrongRevision(calls, findings) ??
    (missed.length > 0 ? Math.min(...missed) : (lost[Math.floor(lost.length / 2)]?.until ?? latest));
  const first = Math.max(1, Math.min(centre - revisionsMax / 2, latest - revisionsMax + 1));
  const drawn = Array.from({ length: Math.min(revisionsMax, latest - first + 1) }, (_, i) => first + i);
  return {
    title: 'What watchers received',
    legend: `Each lane is a watcher. Each column is a revision (one change of the store): ${first} to ${first + drawn.length - 1} of ${latest}.`,
    states,
    unit: 'revision',
    lanes: watchers.map((watcher): Lane => ({
      name: watcher.name,
      marks: drawn.flatMap((at) => markAt(watcher, at)),
    })),
  };
}
