/** What a power cut did to the files of a node before it failed, and which requests had written them. */

import { describeLoss, type FileAccess } from '../../src/core/program-event.ts';
import { truncateText } from '../format/truncate.ts';
import { moment } from '../format/values.ts';
import type { Action } from './actions.ts';
import { fileOf } from './files.ts';

export interface PowerCut {
  /** The requests that last wrote the files that it changed. */
  readonly requests: readonly number[];
  readonly ns: number;
  readonly sentence: string;
}

const textMax = 60;
/** The sentence names this many files. The rows have the others. */
const filesMax = 2;

/** As `src/sim/trace/power-cut.ts` records them, one for each file. */
export const isLoss = ({ event }: Action): boolean => event?.verb === 'loses';

const writing = ['writes', 'appends to', 'cuts', 'renames', 'copies'] as const;
const syncing = ['syncs'] as const;

/** A program may spell a path from another directory than a loss does. */
function isAccessOf(loss: Action, verbs: readonly FileAccess['verb'][], action: Action): boolean {
  const lost = fileOf(loss, 'loses');
  const path = fileOf(action, ...verbs);
  return lost !== undefined && path !== undefined && `/${path}`.endsWith(`/${lost}`);
}

/** A sync is recorded when it begins. It never ended if its request did nothing more, and its file then lost data. */
export function isInterrupted(action: Action, all: readonly Action[]): boolean {
  const later = all.filter(({ node, at }) => node === action.node && at.seq > action.at.seq);
  const loss = later.find((one) => isLoss(one) && isAccessOf(one, syncing, action));
  if (loss === undefined) return false;
  const goesOn = (one: Action): boolean =>
    one.request === action.request || one.kind === 'starts' || isAccessOf(loss, writing, one);
  return !later.some((one) => one.at.seq < loss.at.seq && goesOn(one));
}

/** The request that last wrote the file. Null if its sync had finished: then the program wrote the lost data by itself. */
function writerOf(loss: Action, before: readonly Action[]): number | null {
  const write = before.findLast((one) => isAccessOf(loss, writing, one));
  if (write === undefined) return null;
  const rest = before.filter(({ request, at }) => request === write.request && at.seq > write.at.seq);
  const isSynced = rest.slice(0, -1).some((one) => isAccessOf(loss, syncing, one));
  return isSynced ? null : write.request;
}

/** Whether the write was acknowledged tells a missing sync from a write that is not atomic. */
function describeWriter(request: number | undefined, before: readonly Action[]): string {
  const own = before.filter((action) => action.request === request);
  const got = own.find(({ kind }) => kind === 'gets');
  if (got === undefined) {
    const last = before.findLast(({ kind }) => kind === 'starts' || kind === 'gets');
    return last?.kind === 'starts' ? `, after its start at ${moment(last.at.ns)} and before any request` : '';
  }
  const when = own.some(({ kind }) => kind === 'answers') ? 'after it had responded to' : 'in the middle of';
  return `, ${when} “${truncateText(got.text, textMax)}” of ${got.client}`;
}

/**
 * The node's last power cut since `fromNs` that changed a file; null if there is none. A cut may damage many files, so those
 * that the requests `atIssue` wrote are preferred.
 */
export function lastPowerCut(
  all: readonly Action[],
  node: string | undefined,
  fromNs: number,
  atIssue: ReadonlySet<number | null>,
): PowerCut | null {
  const own = all.filter((action) => action.node === node);
  // Runtimes keep scratch files outside the node's directory, which every cut damages.
  const ofData = own.filter(
    (loss) =>
      isLoss(loss) &&
      (fileOf(loss, 'loses')?.startsWith('/') !== true || own.some((one) => isAccessOf(loss, writing, one))),
  );
  const last = ofData.at(-1);
  if (last === undefined || last.at.ns < fromNs) return null;
  const { ns } = last.at;
  const losses = ofData.filter(({ at }) => at.ns === ns);
  const before = own.filter(({ at }) => at.ns <= ns);
  const ofIssue = before.filter(({ request }) => atIssue.has(request));
  const written = losses.filter((loss) => ofIssue.some((one) => isAccessOf(loss, writing, one)));
  const requests = (written.length > 0 ? written : losses).flatMap((loss) => {
    const writer = writerOf(loss, before);
    // A request that the cut interrupted may have destroyed what others wrote.
    const isFinished = writer !== null && before.some(({ kind, request }) => kind === 'answers' && request === writer);
    return (isFinished ? writerOf(loss, ofIssue) : null) ?? writer ?? [];
  });
  const files = [...new Set([...written, ...losses])]
    .slice(0, filesMax)
    .flatMap(({ event }) => (event?.verb === 'loses' ? describeLoss(event, 'past') : []));
  const more = losses.length > filesMax ? ['lost unsynced changes of other files'] : [];
  const sentence = `${last.node} had lost power at ${moment(ns)}${describeWriter(requests[0], before)}. Its disk ${[...files, ...more].join('; it ')}.`;
  return { requests, ns, sentence };
}
