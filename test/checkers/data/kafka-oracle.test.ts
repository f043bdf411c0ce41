// @module-tag long
/** Compares the checker of partitioned logs with a search for the transactions that committed, their order and their offsets. */

import { expect, it } from 'vitest';
import type { Json } from '../../../src/core/json.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { history, type Line } from '../build.ts';
import { expectAgreement, outcomesOf, permutations } from '../exhaustive.ts';
import { expectCoarseClockIsSafe } from '../coarse-clock.ts';

interface Message {
  readonly key: string;
  readonly value: number;
  readonly offset: number;
}

/** Only one that is `ok` reports its offsets and polls. */
interface Transaction {
  readonly process: number;
  readonly start: number;
  readonly end: number;
  type: 'ok' | 'info' | 'fail';
  readonly sent: Message[];
  readonly polled: Message[];
}

const keys = ['x', 'y'];
/** Offsets have gaps. */
const spacing = 10;

function correctTransactions(prng: Random): Transaction[] {
  const log: Message[] = [];
  const all: Transaction[] = [];
  let values = 0;
  for (let i = 0, count = 3 + prng.int(3); i < count; i++) {
    const start = i - 1.2 * prng.next();
    const isFree = (process: number): boolean =>
      all.every((one) => one.process !== process || (one.end < start && one.type !== 'info'));
    const process = prng.shuffle([0, 1]).find(isFree) ?? 2 + i;
    const type = prng.pick(['ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
    const known = all.flatMap((one) => (one.process === process ? one.polled : []));
    const polled = type === 'ok' ? log.filter((one) => !known.includes(one)).slice(0, prng.int(5)) : [];
    const sent = Array.from({ length: prng.int(3) }, () => ({
      key: prng.pick(keys),
      value: ++values,
      offset: spacing * values,
    }));
    if (type === 'ok' || (type === 'info' && prng.next() < 0.7)) log.push(...sent);
    all.push({ process, start, end: i + 0.8 * prng.next(), type, sent, polled });
  }
  return all;
}

function mutate(prng: Random, all: readonly Transaction[]): void {
  const [target] = prng.shuffle(all.filter(({ type }) => type === 'ok'));
  const [message] = prng.shuffle(all.flatMap(({ sent }) => sent));
  if (target === undefined || message === undefined) return;
  const moved = { ...message, offset: spacing * prng.int(8) };
  const replace = (lists: readonly Message[][], ...by: readonly Message[]): void => {
    for (const list of lists) if (list.includes(message)) list.splice(list.indexOf(message), 1, ...by);
  };
  const polls = all.map(({ polled }) => polled);
  prng.pick<() => unknown>([
    () => replace([target.polled]),
    () => replace(polls),
    () => replace(polls, moved),
    () => replace([...polls, ...all.map(({ sent }) => sent)], moved),
    () => target.polled.push(message),
    () => target.polled.push({ ...moved, value: -1 }),
    () => target.polled.reverse(),
    () => target.polled.length === 0 && Object.assign(target, { type: 'fail' }),
  ])();
}

/** Whether the log of one partition explains what the committed transactions sent to it and polled from it. */
function explains(log: readonly Message[], committed: readonly Transaction[], drained: boolean): boolean {
  const placeOf = ({ value }: Message): number => log.findIndex((one) => one.value === value);
  const polled = committed.flatMap((one) => one.polled);
  const reported = committed.flatMap(({ type, sent }) => (type === 'ok' ? sent : [])).concat(polled);
  const hasOffsets = reported.every((a) =>
    reported.every((b) => Math.sign(a.offset - b.offset) === Math.sign(placeOf(a) - placeOf(b))),
  );
  const isInOrder = [...Map.groupBy(committed, ({ process }) => process).values()].every((own) => {
    const [sends, polls] = [own.flatMap((one) => one.sent).map(placeOf), own.flatMap((one) => one.polled).map(placeOf)];
    return (
      sends.every((place, i) => place > (sends[i - 1] ?? -1)) &&
      polls.every((place, i) => place === (polls[0] ?? 0) + i)
    );
  });
  const places = polled.map(placeOf);
  const due = drained ? log : log.slice(0, Math.max(0, ...places));
  return !places.includes(-1) && hasOffsets && isInOrder && due.every((_, place) => places.includes(place));
}

/** The orders of a partition in which the acknowledged offsets rise. Messages that nobody sent were there at the start. */
function logsOf(all: readonly Transaction[]): readonly Message[][] {
  const sentBy = (type: string): Message[] => all.flatMap((one) => (one.type === type ? one.sent : []));
  const initial = all.flatMap(({ polled }) => polled).filter(({ value }) => value < 0);
  return sentBy('info')
    .reduce(
      (logs, message) =>
        logs.flatMap((log) => Array.from({ length: log.length + 1 }, (_, i) => log.toSpliced(i, 0, message))),
      [sentBy('ok').sort((a, b) => a.offset - b.offset)],
    )
    .map((log) => [...initial, ...log]);
}

function holds(all: readonly Transaction[], drained: boolean): boolean {
  const needs = (a: Transaction, b: Transaction): boolean =>
    (b.type === 'ok' && b.end < a.start) || a.polled.some(({ value }) => b.sent.some((one) => one.value === value));
  return outcomesOf(all).some(
    (committed) =>
      keys.every((key) => {
        const own = (messages: readonly Message[]): Message[] => messages.filter((one) => one.key === key);
        const parts = committed.map((one) => ({ ...one, sent: own(one.sent), polled: own(one.polled) }));
        return logsOf(parts).some((log) => explains(log, parts, drained));
      }) && permutations(committed).some((order) => order.every((a, i) => !order.slice(i).some((b) => needs(a, b)))),
  );
}

function historyOf(all: readonly Transaction[]) {
  const events = all.flatMap(({ process, start, end, type, sent, polled }): (readonly [number, Line])[] => {
    const request = [['poll'], ...sent.map(({ key, value }) => ['send', key, value])];
    const response: Json = [
      ...polled.map(({ key, offset, value }) => ['poll', { [key]: [[offset, value]] }]),
      ...sent.map(({ key, offset, value }) => ['send', key, [offset, value]]),
    ];
    return [
      [start, [process, 'invoke', 'txn', request]],
      [end, [process, type, 'txn', type === 'ok' ? response : request]],
    ];
  });
  return history(...events.sort(([a], [b]) => a - b).map(([, line]) => line));
}

const verdictOn = (all: readonly Transaction[], drained = false) =>
  dataChecker('kafka', { drained }).check(historyOf(all)).valid;

it('a coarse clock raises no false alarm', () => {
  for (let seed = 0; seed < 300; seed++)
    expectCoarseClockIsSafe(dataChecker('kafka'), historyOf(correctTransactions(random(seed, 'coarse'))), seed);
});

it('the checker finds exactly the violations that the search finds', () => {
  expectAgreement(4000, (prng) => {
    const [all, drained] = [correctTransactions(prng), prng.next() < 0.1];
    mutate(prng, all);
    return { input: { drained, all }, holds: holds(all, drained), valid: verdictOn(all, drained) };
  });
});

const [first, second] = [1, 2].map((value) => ({ key: 'x', value, offset: value })) as [Message, Message];

it.each<readonly [string, readonly Partial<Transaction>[]]>([
  [
    'the offsets of different producers need not follow real time',
    [{ sent: [second] }, { sent: [first] }, { polled: [first, second] }],
  ],
  ['a consumer may begin at any message', [{ sent: [first, second] }, { polled: [first] }, { polled: [second] }]],
  ['a partition may begin with messages that nobody sent', [{ sent: [second] }, { polled: [first, second] }]],
])('a stated limit: %s', (_limit, steps) => {
  const all = steps.map((step, i): Transaction => ({
    process: i,
    start: i,
    end: i + 0.5,
    type: 'ok',
    sent: [],
    polled: [],
    ...step,
  }));
  expect(verdictOn(all)).toBe(true);
});
