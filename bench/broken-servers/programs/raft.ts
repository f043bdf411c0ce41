/** A small Raft without snapshots, for the programs that elect a leader. Its followers refuse clients. */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from './files.ts';
import { call, configuration, Refusal, serve } from './http.ts';

export interface Command {
  readonly key: string;
  readonly value: number;
}

/** A leader's first entry has no command. */
interface Entry {
  readonly term: number;
  readonly command?: Command;
}

/** Entries that replace those after the first `from`. */
interface Suffix {
  readonly from: number;
  readonly entries: readonly Entry[];
}

interface Ballot {
  readonly term: number;
  readonly candidate: number | null;
}

interface VoteRequest extends Ballot {
  readonly length: number;
  readonly lastTerm: number;
}

interface AppendRequest extends Suffix {
  readonly term: number;
  readonly previousTerm: number;
  readonly commit: number;
}

interface Reply {
  readonly term: number;
  readonly isAccepted: boolean;
  /** Where the next append should begin. */
  readonly next?: number;
}

/** What a leader knows of a follower. */
interface Progress {
  readonly host: string;
  matched: number;
  confirmedRound: number;
}

const { directory, index, hosts } = configuration();
const peers = hosts.filter((_, place) => place !== index);
const heartbeatMs = 100;
const electionMs = 500;
const requestMs = 5000;
const entriesPerAppend = 500;
const disk = openLog<Ballot | Suffix>(`${directory}/log`);
const entries: Entry[] = [];
const waiters = new Set<() => void>();
let ballot: Ballot = { term: 0, candidate: null };
/** Null unless this node leads. */
let followers: Progress[] | null = null;
let commit = 0;
/** Grows with each read, which then waits for responses to later appends. */
let round = 0;
/** When this node last heard from a leader, or granted a vote. */
let lastContact = 0;
let apply: (command: Command) => void;

/** The term of the entry at this position. The first position is 1. */
export const termAt = (position: number) => entries[position - 1]?.term ?? 0;
const isMajorityWithSelf = (others: number) => others + 1 > hosts.length / 2;

function notify(): void {
  for (const waiter of waiters) waiter();
}

/** Resolves to false after the timeout. */
function until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), timeoutMs);
  function check(): void {
    if (condition()) resolve(true);
  }
  waiters.add(check);
  check();
  return promise.finally(() => {
    clearTimeout(timer);
    waiters.delete(check);
  });
}

function load(record: Ballot | Suffix): void {
  if ('from' in record) entries.splice(record.from, Infinity, ...record.entries);
  else ballot = record;
}

function save(record: Ballot | Suffix): void {
  disk.append(record);
  load(record);
  notify();
}

function observe(term: number): void {
  if (term <= ballot.term) return;
  followers = null;
  save({ term, candidate: null });
}

function commitUpTo(position: number): void {
  for (; commit < position; commit++) {
    const command = entries[commit]?.command;
    if (command !== undefined) apply(command);
  }
  notify();
}

function vote({ term, candidate, length, lastTerm }: VoteRequest): Reply {
  observe(term);
  const isUpToDate = (lastTerm - termAt(entries.length) || length - entries.length) >= 0;
  const isAccepted = term === ballot.term && (ballot.candidate ?? candidate) === candidate && isUpToDate;
  if (isAccepted) {
    save({ term, candidate });
    lastContact = performance.now();
  }
  return { term: ballot.term, isAccepted };
}

function append({ term, from, previousTerm, entries: sent, commit: leaderCommit }: AppendRequest): Reply {
  observe(term);
  if (term < ballot.term) return { term: ballot.term, isAccepted: false };
  lastContact = performance.now();
  if (termAt(from) !== previousTerm) {
    return { term, isAccepted: false, next: from > entries.length ? entries.length : commit };
  }
  // A delayed request must not cut off entries that match.
  const known = sent.findIndex((entry, place) => entry.term !== termAt(from + place + 1));
  if (known >= 0) save({ from: from + known, entries: sent.slice(known) });
  commitUpTo(Math.min(leaderCommit, from + sent.length));
  return { term, isAccepted: true, next: from + sent.length };
}

async function replicateTo(follower: Progress, all: readonly Progress[], term: number): Promise<void> {
  let from = entries.length - 1;
  while (ballot.term === term) {
    const sentRound = round;
    const batch = entries.slice(from, from + entriesPerAppend);
    const request: AppendRequest = { term, from, previousTerm: termAt(from), entries: batch, commit };
    const reply = await call<Reply>(follower.host, 'append', request).catch(() => sleep(heartbeatMs, null));
    if (reply !== null) observe(reply.term);
    if (reply === null || ballot.term !== term) continue;

    from = reply.next ?? from;
    follower.confirmedRound = sentRound;
    if (reply.isAccepted) follower.matched = from;
    const copies = all.filter(({ matched }) => matched >= follower.matched).length;
    if (isMajorityWithSelf(copies) && termAt(follower.matched) === term) commitUpTo(follower.matched);
    notify();
    const sentLength = from;
    await until(() => entries.length > sentLength || round > sentRound, heartbeatMs);
  }
}

function standForElection(): void {
  const term = ballot.term + 1;
  save({ term, candidate: index });
  const request: VoteRequest = { ...ballot, length: entries.length, lastTerm: termAt(entries.length) };
  let votes = 0;
  function count(reply: Reply): void {
    observe(reply.term);
    if (!reply.isAccepted || ballot.term !== term || followers !== null || !isMajorityWithSelf(++votes)) return;
    save({ from: entries.length, entries: [{ term }] });
    followers = peers.map((host) => ({ host, matched: 0, confirmedRound: 0 }));
    for (const follower of followers) void replicateTo(follower, followers, term);
  }
  for (const host of peers) call<Reply>(host, 'vote', request).then(count, () => undefined);
}

function followersOfLeader(): readonly Progress[] {
  if (followers === null) throw new Refusal('not the leader');
  return followers;
}

/** Logs the command, and waits until its position is committed. The entry there may be another leader's by then. */
export async function propose(command: Command): Promise<{ position: number; term: number }> {
  followersOfLeader();
  const { term } = ballot;
  const position = entries.length + 1;
  save({ from: entries.length, entries: [{ term, command }] });
  if (!(await until(() => commit >= position, requestMs))) throw new Error('not committed in time');
  return { position, term };
}

/** Until a leader has committed an entry of its term, it may not have applied all that its predecessor committed. */
export function requireCommitInTerm(): void {
  if (termAt(commit) !== ballot.term) throw new Refusal('no entry of this term is committed');
}

/** Returns a value that was just read, once a majority has confirmed that this node still leads. */
export async function confirmed<Value>(value: Value): Promise<Value> {
  const all = followersOfLeader();
  const ownRound = ++round;
  const isConfirmed = () => isMajorityWithSelf(all.filter(({ confirmedRound }) => confirmedRound >= ownRound).length);
  notify();
  await until(() => isConfirmed() || followers !== all, requestMs);
  if (!isConfirmed()) throw new Refusal('not confirmed as the leader');
  return value;
}

export async function runRaft(onCommit: typeof apply, handlers: Parameters<typeof serve>[0]): Promise<void> {
  apply = onCommit;
  for (const record of disk.recovered) load(record);
  const status = () => ({ role: followers === null ? 'follower' : 'leader', term: ballot.term, applied: commit });
  serve({ ...handlers, vote, append, status });
  for (;;) {
    const contactBefore = lastContact;
    await sleep(electionMs * (1 + Math.random()));
    if (lastContact === contactBefore && followers === null) standForElection();
  }
}
