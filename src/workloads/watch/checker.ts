/**
 * The checker for change feeds (checkers/feed), on the operations of a configuration store; `workload.ts` lists them.
 * Such a store has three more rules:
 * - revisions are consecutive, so each needs a request, also one whose change no client saw;
 * - a `replace` fails if and only if its key has changed;
 * - each watcher resumes where it stopped.
 */

import { acknowledgedAt, hasFailed, indexOf, isOk, nameOf, processOf } from '../../../checkers/data/data-checker.ts';
import type { DataKind, Finding } from '../../../checkers/data/data-checker.ts';
import { checkFeed } from '../../../checkers/feed/check.ts';
import { defaultGuarantees, describeChange } from '../../../checkers/feed/feed.ts';
import type { Change, Feed, Read, Response, Stream, Update } from '../../../checkers/feed/feed.ts';
import { blame, type Log } from '../../../checkers/feed/log.ts';
import { fieldsOf, type Fields } from '../../core/json.ts';
import { count } from '../../history/format.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { watchPicture } from './picture.ts';
import { watchShapes } from './shapes.ts';

type Listed = readonly (readonly [key: string, value: Json, modified: number])[];
type Watched = readonly (readonly [revision: number, key: string, value: Json])[];

const resultOf = ({ completion }: Pair): Fields => fieldsOf(completion?.value);
const revisionOf = ({ upTo }: Response): number => Number(upTo?.[0] ?? 0);
const changeAt = (revision: Json | undefined, key: string, value: Json): Change => ({
  position: [Number(revision)],
  key,
  value,
});

/** Whether the operation makes a revision if it happens. */
const isUpdate = ({ invocation: { f } }: Pair): boolean => f === 'put' || f === 'delete' || f === 'replace';
const writtenBy = ({ invocation: { f, value } }: Pair): Json => (f === 'delete' ? null : value);

function responseOf(by: Pair): Response {
  const { f, key = '' } = by.invocation;
  const { revision, modified, value = null, isDone, entries, changes, next, compacted } = resultOf(by);
  const upTo = [Number(revision)];
  if (f === 'get') return { by, upTo, changes: modified === 0 ? [] : [changeAt(modified, key, value)] };
  if (f !== 'watch')
    return { by, upTo, changes: isDone === true && isUpdate(by) ? [changeAt(revision, key, writtenBy(by))] : [] };
  if (compacted !== undefined) return { by, upTo: [Number(compacted)], mayLag: true, changes: [] };
  if (entries !== undefined)
    return { by, upTo, changes: (entries as Listed).map(([name, held, at]) => changeAt(at, name, held)) };
  return { by, upTo: [Number(next) - 1], mayLag: true, changes: (changes as Watched).map((one) => changeAt(...one)) };
}

const updateOf = (by: Pair): Update => ({
  by,
  requested: new Map([[by.invocation.key ?? '', writtenBy(by)]]),
  isRefused: hasFailed(by) || resultOf(by)['isDone'] === false,
  reported: isOk(by) ? responseOf(by).changes : null,
});

/** A list of entries also says that the other `keys` with its prefix did not exist. */
function readsOf(response: Response, keys: ReadonlySet<string>): readonly Read[] {
  const { by, changes, upTo: at, mayLag = false } = response;
  const { f, key = '', value } = by.invocation;
  const { isDone, expected } = resultOf(by);
  if (f === 'get' || (f === 'delete' && isDone !== true))
    return [{ by, key, at, found: foundAt(changes[0]?.position[0]) }];
  if (f === 'replace' && isDone === true)
    return [{ by, key, at: [revisionOf(response) - 1], found: foundAt(Number(expected)) }];
  if (f !== 'watch' || mayLag) return [];
  const listed = new Map(changes.map((change) => [change.key, change.position[0]]));
  return [...keys]
    .filter((one) => one.startsWith(nameOf(value)))
    .map((one) => ({ by, key: one, at, found: foundAt(listed.get(one)) }));
}

/** A key that does not exist was modified at revision 0. */
const foundAt = (revision: number | bigint = 0): Read['found'] => (revision === 0 ? null : { position: [revision] });

const isPoll = ({ by, mayLag }: Response): boolean => mayLag === true && resultOf(by)['compacted'] === undefined;

/** Each poll is a stream of one message. */
function streamOf(response: Response): Stream {
  const { by } = response;
  const from = Number(resultOf(by)['from']);
  const name = processOf(by);
  const prefix = nameOf(by.invocation.value);
  return {
    name,
    description: `${name} watched from revision ${from}`,
    after: [from - 1],
    prefix,
    messages: [response],
  };
}

/** Its responses are in the order of their completions. */
function feedOf(operations: readonly Pair[]): Feed {
  const responses = operations
    .filter(isOk)
    .sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b))
    .map(responseOf);
  const keys = new Set<string>();
  for (const { changes } of responses) for (const { key } of changes) keys.add(key);
  return {
    unit: 'revision',
    updates: operations.filter(isUpdate).map(updateOf),
    compactions: [],
    responses,
    reads: responses.flatMap((response) => readsOf(response, keys)),
    streams: responses.filter(isPoll).map(streamOf),
  };
}

/** A poll may return more keys than its own, and at a node that lags an earlier `next`. */
const isAllowed = ({ kind }: Finding): boolean => kind === 'unwatched-key' || kind === 'marker-before-start';

/** Its picture shows no streams, and a missed deletion has the class of any missed change. */
const withoutStream = ({ about: _about, feedStream: _stream, feedPosition: _position, ...finding }: Finding): Finding =>
  finding;

function* needlessRefusals(log: Log): Iterable<Finding> {
  for (const { by, upTo = [] } of log.feed.responses) {
    const { f, key = '' } = by.invocation;
    const { isDone, expected } = resultOf(by);
    if (f !== 'replace' || isDone === true) continue;
    const last = log.last(key, upTo);
    const modified = last?.value === null ? 0 : (last?.position[0] ?? 0);
    if (modified !== expected || !log.isComplete(last?.position ?? [0], upTo)) continue;
    if (last === undefined) yield blame('refused', by, `could not create ${key}, though it did not exist`);
    else {
      const change = describeChange(log.feed, last);
      yield blame('refused', by, `could not replace ${key}, though its last change was that ${change}`, last.by);
    }
  }
}

/** A `replace` that has succeeded shows that the revision which it expected was a write of its key. */
function* wrongSuccesses(log: Log): Iterable<Finding> {
  const byRevision = new Map(log.entries.map((entry) => [Number(entry.position[0]), entry]));
  for (const { by } of log.feed.responses) {
    const { f, key = '' } = by.invocation;
    const { isDone, expected } = resultOf(by);
    const change = f === 'replace' && isDone === true ? byRevision.get(Number(expected)) : undefined;
    if (change === undefined || (change.key === key && change.value !== null)) continue;
    const clause = `replaced ${key} and expected a write of it, but ${describeChange(log.feed, change)}`;
    yield blame('contradiction', by, clause, change.by);
  }
}

/**
 * Finds a revision whose change no client saw, and for which no update of unknown outcome is left. Deletions that were
 * seen take the latest candidates, which are the least useful to the others.
 */
function* unexplainedRevisions(log: Log): Iterable<Finding> {
  const { updates, responses } = log.feed;
  const free = updates.filter((one) => one.reported === null && !one.isRefused && log.positionOf(one) === undefined);
  const take = (seenBy: Pair, fits: (update: Update) => boolean): boolean => {
    const at = free.findLastIndex((update) => indexOf(update.by) < acknowledgedAt(seenBy) && fits(update));
    if (at >= 0) free.splice(at, 1);
    return at >= 0;
  };
  const acknowledged = new Set(updates.map(({ reported }) => reported?.[0]?.position[0]));
  const deletions = log.entries.filter(({ value, position }) => value === null && !acknowledged.has(position[0]));
  for (const { by, key } of deletions.sort((a, b) => acknowledgedAt(b.by) - acknowledgedAt(a.by)))
    take(by, ({ requested }) => requested.get(key) === null);
  const known = new Set(log.entries.map(({ position }) => position[0]));
  let revision = 1;
  for (const response of responses)
    for (; revision <= revisionOf(response); revision++) {
      if (known.has(revision) || take(response.by, () => true)) continue;
      const clause = `saw revision ${revision}, and no client had requested a change that could have made it`;
      yield blame('unexpected', response.by, clause);
      return;
    }
}

/** Finds watchers that did not resume at the revision after their last response. */
function* jumps({ responses }: Feed): Iterable<Finding> {
  const latest = new Map<string, Response>();
  for (const response of responses) {
    const { by } = response;
    if (by.invocation.f !== 'watch') continue;
    const { from, compacted } = resultOf(by);
    const watcher = `${by.invocation.process} ${nameOf(by.invocation.value)}`;
    const last = latest.get(watcher);
    const seen = last === undefined ? 0 : revisionOf(last);
    if (isPoll(response) && from !== seen + 1) {
      const clause = `watched from revision ${Number(from)} after it had seen all changes up to revision ${seen}`;
      yield blame('jump', by, clause, ...(last === undefined ? [] : [last.by]));
    }
    // After `compacted`, a watcher starts over.
    if (compacted === undefined) latest.set(watcher, response);
    else latest.delete(watcher);
  }
}

export const watchKind: DataKind<'revisions' | 'watchers' | 'watched'> = {
  description:
    'changes that a watcher missed, or received twice or out of order; responses that no order of the changes explains',
  operations: ['get', 'put', 'delete', 'replace', 'compact', 'watch'],
  options: {},
  isWhole: true,
  shapes: watchShapes,
  examine(all) {
    const feed = feedOf(all.filter(({ invocation: { f } }) => watchKind.operations.includes(f)));
    const { log, findings } = checkFeed(feed, { ...defaultGuarantees, singleKey: true });
    return {
      findings: [
        ...findings.filter((finding) => !isAllowed(finding)).map(withoutStream),
        ...needlessRefusals(log),
        ...wrongSuccesses(log),
        ...unexplainedRevisions(log),
        ...jumps(feed),
      ],
      counts: {
        revisions: feed.responses.reduce((latest, response) => Math.max(latest, revisionOf(response)), 0),
        watchers: new Set(feed.streams.map(({ name }) => name)).size,
        watched: feed.responses.filter(isPoll).reduce((sum, { changes }) => sum + changes.length, 0),
      },
    };
  },
  tested: 'watched',
  untested: 'no watcher saw a change',
  summary: ({ revisions, watchers, watched }) =>
    `${count(revisions, 'revision')} in one order; ${count(watchers, 'watcher')} saw ${count(watched, 'change')} and missed none.`,
  picture: watchPicture,
};
