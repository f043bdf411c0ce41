/**
 * Picks messages between nodes for the diagram of a violation, where the trace does not say which request they serve.
 * It goes by time: an operation usually causes the first message on a link, and the last delivery causes its response.
 */

import type { TraceRecord } from '../../src/store/run.ts';
import { clientOf, type Call } from '../run/operations.ts';
import { brokenIn, withProcesses, type Violated } from './diagram.ts';
import { compare, isUndecoded, messagesOf, type Message, type Moment } from './messages.ts';

interface Evidence {
  readonly records: readonly TraceRecord[];
  readonly calls: readonly Call[];
  /** The operations that show the violation, the wrong one last. */
  readonly shownBy: readonly Call[];
  readonly violated: Violated | null;
}

/** What `node` did at `until` may follow from what it has received since `fromNs`. */
interface Reaction {
  readonly node: string | undefined;
  readonly fromNs: number;
  readonly until: Moment;
}

/** Besides the last one from each peer. A message often comes in two writes, or just before a heartbeat. */
const latestMax = 3;
const beforeCrashNs = 1e9;

function responseTo(call: Call, records: readonly TraceRecord[]): Reaction {
  const { invocation, completion } = call;
  const [fromNs, toNs] = [invocation.time, completion?.time ?? Infinity];
  const seq = records.findLastIndex(
    ({ kind, name, time }) => kind === 'reply' && name === clientOf(call) && time >= fromNs && time <= toNs,
  );
  const { node = completion?.node ?? invocation.node, time = toNs } = records[seq] ?? {};
  return { node, fromNs, until: { seq: seq < 0 ? records.length : seq, ns: time } };
}

function lastDeliveries(messages: readonly Message[], { node, fromNs, until }: Reaction): readonly Message[] {
  const delivered = messages
    .flatMap((message) => (message.to === node ? message.arrivals.map((at) => ({ message, at })) : []))
    .filter(({ at }) => at.ns >= fromNs && compare(at, until) <= 0)
    .sort((a, b) => compare(a.at, b.at))
    .map(({ message }) => message);
  return [...new Map(delivered.map((message) => [message.from, message])).values(), ...delivered.slice(-latestMax)];
}

function firstOnEachLink(messages: readonly Message[], { invocation, completion }: Call): readonly Message[] {
  const during = messages.filter(({ sent }) => sent.ns >= invocation.time && sent.ns <= (completion?.time ?? Infinity));
  return [...Map.groupBy(during, ({ from, to }) => JSON.stringify([from, to])).values()].flatMap((all) =>
    all.slice(0, 1),
  );
}

/** The trace indices of the chosen messages. */
export function peerTraffic({ records, calls, shownBy, violated }: Evidence): readonly number[] {
  const all = messagesOf(records);
  const undecoded = all.filter(({ body }) => isUndecoded(body));
  // Requests that a node sends on its own, such as a heartbeat over HTTP, belong to no client either.
  const unattributed = all.filter(
    ({ body, sent }) =>
      isUndecoded(body) || (typeof body === 'string' && records[sent.seq]?.origin?.client === undefined),
  );
  if (unattributed.length === 0) return [];
  const operations = shownBy.slice(-2);
  const named = withProcesses(records, calls);
  const broken = records[brokenIn(records, violated) ?? -1];
  const reactions =
    broken === undefined || violated === null
      ? operations.map((call) => responseTo(call, named))
      : [{ node: broken.node, fromNs: broken.time - beforeCrashNs, until: violated.at }];
  const chosen = [
    ...operations.flatMap((call) => firstOnEachLink(undecoded, call)),
    ...reactions.flatMap((reaction) => lastDeliveries(unattributed, reaction)),
  ];
  return [...new Set(chosen.map(({ sent }) => sent.seq))];
}
