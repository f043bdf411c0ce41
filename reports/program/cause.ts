/** Finds what made a program's response wrong, and describes it in one sentence. Reports only what the trace proves. */

import { truncateText } from '../format/truncate.ts';
import { isAdding, isReplacing } from '../space-time/statements.ts';
import { moment } from '../format/values.ts';
import type { Action } from './actions.ts';
import { fileOf, removedMeanwhile } from './files.ts';
import { isSamePlace, isWrite, writeBefore } from './places.ts';
import { answeredTwice } from './request-ids.ts';
import { longestSwitch } from './switches.ts';

export interface Cause {
  readonly sentence: string;
  /** The action that made the response wrong. */
  readonly by: Action;
  /** All the actions that the sentence rests on, if there are several. */
  readonly actions?: readonly Action[];
}

const textMax = 80;

const quoted = ({ text }: Action): string => `“${truncateText(text, textMax)}”`;
const forClient = ({ client }: Action): string => (client === null ? '' : ` for ${client}`);
/** Says "the package", because a package may have the same name as a node, as `redis` does. */
const sender = ({ origin, node }: Action): string =>
  origin?.library === undefined ? node : `the package ${origin.library}`;
const arrival = ({ arrivedNs }: Action): number => arrivedNs ?? Infinity;

/** A request was executed twice: the first response was lost, and the program or its library retried. */
function executedTwice(all: readonly Action[], own: readonly Action[]): Cause | null {
  for (const again of all) {
    const { origin, arrivedNs, node, other, whole, at, client } = again;
    if (origin?.isAgain !== true || arrivedNs === null || !isAdding(whole)) continue;
    const before = all.find((one) => one.node === node && one.whole === whole && one.answer?.isLost === true);
    const isAbout = own.some((one) => one.kind === 'asks' && isSamePlace(one, again));
    if (before === undefined || before.at.ns >= at.ns || before.client !== client || !isAbout) continue;
    const who = sender(again);
    const times = all.filter(
      (one) => one.node === node && one.whole === whole && one.request === again.request && one.arrivedNs !== null,
    ).length;
    const often = times > 2 ? `${times} times` : 'twice';
    const lost = times > 2 ? 'responses were lost' : 'the first response was lost';
    const sentence = `${other} executed ${quoted(again)} from ${node}${forClient(again)} ${often}: ${lost}, and ${who} retried.`;
    return { sentence, by: again, actions: [before, again] };
  }
  return null;
}

/**
 * The earlier read of the same data by the same client request. For a read that a library queued until it was
 * connected, only the node is known.
 */
function readBefore(write: Action, all: readonly Action[]): Action | undefined {
  const reads = all.filter(
    (one) => one.kind === 'asks' && !isWrite(one) && isSamePlace(one, write) && arrival(one) < arrival(write),
  );
  return (
    reads.findLast(({ request }) => request === write.request) ??
    reads.findLast(
      ({ request, node, origin }) => request === null && node === write.node && origin?.library !== undefined,
    )
  );
}

/** A lost update: one request read, another wrote, and then the first overwrote that write. */
function overwritten(all: readonly Action[], own: readonly Action[], right: readonly Action[]): Cause | null {
  const isOwn = new Set([...own, ...right].map(({ request }) => request));
  const isRight = new Set(right.map(({ request }) => request));
  let found: Cause | null = null;
  for (const write of all) {
    if (!isWrite(write) || !isReplacing(write.whole) || write.request === null) continue;
    // After the first match, only a race between the operations of the finding is a better explanation.
    if (found !== null && !isOwn.has(write.request)) continue;
    const read = readBefore(write, all);
    if (read === undefined) continue;
    const others = all.filter(
      (one) =>
        isWrite(one) &&
        one.request !== write.request &&
        isSamePlace(one, write) &&
        arrival(one) > arrival(read) &&
        arrival(one) < arrival(write),
    );
    // A third request that overwrote the failing request's write does not explain the wrong response.
    const between = isOwn.has(write.request)
      ? (others.find(({ request }) => isOwn.has(request)) ?? others[0])
      : others.find(({ request }) => isRight.has(request));
    if (between === undefined) continue;
    const sentence = `${write.node}${forClient(write)} wrote ${quoted(write)} based on what it had read before ${between.node}${forClient(between)} wrote ${quoted(between)}.`;
    const cause = { sentence, by: isOwn.has(write.request) ? between : write, actions: [read, between, write] };
    if (isOwn.has(write.request) && isOwn.has(between.request)) return cause;
    found ??= cause;
  }
  return found;
}

/** A stale read: by the time the response arrived, the program itself had written to the same data. */
function staleRead(all: readonly Action[], own: readonly Action[]): Cause | null {
  const isOwn = (action: Action): boolean => own.some((one) => one.kind === 'asks' && isSamePlace(one, action));
  for (const read of all.toReversed()) {
    const { answer, node } = read;
    if (read.kind !== 'asks' || isWrite(read) || answer === null || answer.isLost || !isOwn(read)) continue;
    const since = all.find(
      (one) =>
        one.node === node &&
        isWrite(one) &&
        isSamePlace(one, read) &&
        arrival(one) > arrival(read) &&
        arrival(one) < answer.ns,
    );
    if (since === undefined) continue;
    const sentence = `${node} received the result of ${quoted(read)}, “${truncateText(answer.text, textMax)}”, only at ${moment(answer.ns)}; by then it had executed ${quoted(since)}${forClient(since)}.`;
    return { sentence, by: since, actions: [read, since] };
  }
  return null;
}

/** The program restarted between the correct response and the wrong one, and lost its in-memory state. */
function restarted(all: readonly Action[], own: readonly Action[], right: readonly Action[]): Cause | null {
  const node = own.findLast(({ kind }) => kind === 'answers')?.node;
  const before = right.findLast((one) => one.kind === 'answers' && one.node === node);
  if (before === undefined) return null;
  const end = all.find((one) => one.kind === 'ends' && one.node === node && one.at.ns > before.at.ns);
  if (end === undefined || end.at.ns > (own[0]?.at.ns ?? 0)) return null;
  const isRemembered = !right.some(({ kind }) => kind === 'asks' || kind === 'touches');
  const read = own.findLast((one) => one.kind === 'asks' && one.answer !== null);
  const found =
    read === undefined ? '' : ` After that, ${quoted(read)} found “${truncateText(read.answer?.text ?? '', textMax)}”.`;
  const synced = fileOf(
    right.findLast(({ kind }) => kind === 'touches'),
    'syncs',
  );
  const stored =
    synced === undefined
      ? ''
      : ` It had synced ${synced} before its response to ${before.client} at ${moment(before.at.ns)}.`;
  const how = isRemembered
    ? `${end.node} had served the earlier response from memory, and went down at ${moment(end.at.ns)}.${found}`
    : `${end.node} went down at ${moment(end.at.ns)} and has restarted since.${stored}`;
  return { sentence: how, by: before };
}

/** The earlier request got its response although its write, to the data that was read later, was never executed. */
function unwritten(all: readonly Action[], own: readonly Action[], right: readonly Action[]): Cause | null {
  const response = right.findLast(({ kind }) => kind === 'answers');
  const write = right.findLast(isWrite);
  if (response === undefined || write?.arrivedNs !== null) return null;
  const later = all.filter((one) => one.kind === 'asks' && one.at.seq > write.at.seq && isSamePlace(one, write));
  if (later.some(isWrite) || !later.some(({ at }) => at.ns >= (own[0]?.at.ns ?? Infinity))) return null;
  const sentence = `${write.node} had responded ${quoted(response)} to ${response.client} at ${moment(response.at.ns)}, although its ${quoted(write)} never reached ${write.other}.`;
  return { sentence, by: write };
}

/** For a read-only request: the last write to the data that it read. */
function written(all: readonly Action[], own: readonly Action[]): Cause | null {
  if (own.some(isWrite)) return null;
  const by = own.flatMap((one) => writeBefore(one, all) ?? []).at(-1);
  if (by === undefined) return null;
  const { origin, node, other } = by;
  const again = origin?.isAgain === true ? `, which ${sender(by)} had retried automatically` : '';
  const sentence = `The value it read from ${other} was written by ${quoted(by)} from ${node}${forClient(by)} at ${moment(by.arrivedNs ?? by.at.ns)}${again}.`;
  return { sentence, by };
}

/**
 * `own`: the actions for the wrong response. `right`: those for an earlier response that contradicts it. Null if no
 * cause is certain.
 */
export const causeOf = (all: readonly Action[], own: readonly Action[], right: readonly Action[]): Cause | null =>
  answeredTwice(all, own) ??
  executedTwice(all, own) ??
  overwritten(all, own, right) ??
  staleRead(all, own) ??
  unwritten(all, own, right) ??
  written(all, own) ??
  removedMeanwhile(all, own) ??
  restarted(all, own, right) ??
  longestSwitch(own, right);
