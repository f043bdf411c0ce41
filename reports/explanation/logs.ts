/**
 * Picks the log lines that go with an event. A server logs hundreds of lines in a failover, so they are chosen by the
 * words that most servers use for it. The choice affects no verdict.
 */

import { fieldsOf, type Json } from '../../src/core/json.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { shorten } from '../format/values.ts';
import { logLine, withoutColours } from '../text/node-logs.ts';

const leader = '(?:leader|primary|master)';
const dataLoss =
  /\b(?:corrupt|torn\b|truncat(?:ed|ing)|roll(?:ed|ing) back|rollback (?:common|complete|summary)|(?:to|starting) rollback|full (?:re)?sync|diverge|found conflict|unfinished)/i;

/** Stricter than the words of an election, since nothing else says that there was one. */
const newLeader = new RegExp(
  `(?<!\\b(?:not|no|cannot|for|a) )\\b(?:(?:became|transition to|promoted(?: self)? to|elected(?: as)?|i am the new) ${leader}\\b|entering leader state|master mode enabled|switch-master|election (?:succeeded|won)|received promote request)`,
  'i',
);

/** For each kind of event, the most specific pattern first. */
const patterns = {
  election: [
    new RegExp(
      `(?:became|becoming|transition to) ${leader}|${leader} mode|election (?:succeeded|won)|\\bleading\\b|promot`,
      'i',
    ),
    /\belect|\bvot(?:e|ing)|failover/i,
  ],
  failover: [newLeader],
  demotion: [
    /step(?:ped|ping|s)? ?down|relinquish|demot|(?:became|becoming) (?:a )?(?:follower|replica)/i,
    /majority|quorum|replicaof/i,
  ],
  crash: [/panic|fatal|assert|exception/i, /error/i, /\S/],
  restart: [dataLoss, /unclean|recover(?:ed|ing)|replay|restor(?:ed|ing)|refuses/i, /\bloaded\b/i],
  healing: [dataLoss],
  end: [/\b(?:ERR|ERROR|FATAL)\b/, /\b(?:WRN|WARN|WARNING)\b|\bfailed\b/],
} as const;

export interface LogQuery {
  readonly topic: keyof typeof patterns;
  readonly nodes: readonly string[];
  readonly fromNs: number;
  readonly toNs: number;
}

export interface LogLine {
  readonly node: string;
  readonly ns: number;
  readonly text: string;
}

const linesMax = 2;
const textMax = 170;

/** The fields of structured logs that only say when and where a line was written. */
const metadata = /^(?:t|ts|time|@?timestamp|s|level|c|id|ctx|svc|caller|logger|pid|hostname)$/;

/** A line in JSON begins with its metadata, which would fill the space, so its message is moved to the front. */
function parse(line: string): { readonly message: string; readonly text: string } {
  try {
    const { msg, message = msg, ...rest } = fieldsOf(line.startsWith('{') ? (JSON.parse(line) as Json) : null);
    if (typeof message === 'string') {
      const fields = Object.entries(rest).filter(([name]) => !metadata.test(name));
      return {
        message,
        text: [message, ...fields.map(([name, field]) => `${name}=${JSON.stringify(field)}`)].join(' '),
      };
    }
  } catch {
    // Text that only begins like JSON is shown as it is.
  }
  return { message: line, text: line };
}

/** Whether a node logs, after the start of the test, that it or another has taken the lead. */
export const announcesLeader = (record: TraceRecord): boolean =>
  record.kind === 'log' && record.time >= 0 && newLeader.test(logLine(record));

/** The best matches in order of time, without the `quoted` ones. Of equally good lines, those nearest to `atNs` win. */
export function logLines(
  trace: readonly TraceRecord[],
  query: LogQuery,
  atNs: number,
  quoted: readonly LogLine[],
): readonly LogLine[] {
  const { topic, nodes, fromNs, toNs } = query;
  const matches = trace
    .filter(({ kind, node, time }) => kind === 'log' && time >= fromNs && time <= toNs && nodes.includes(node))
    .map((record) => {
      const { message, text } = parse(withoutColours(logLine(record)));
      const rank = patterns[topic].findIndex((pattern) => pattern.test(message));
      return { node: record.node, ns: record.time, message, text: shorten(text, textMax), rank };
    })
    .filter(({ rank, node, text }) => rank >= 0 && !quoted.some((line) => line.node === node && line.text === text))
    .sort((a, b) => a.rank - b.rank || Math.abs(a.ns - atNs) - Math.abs(b.ns - atNs));
  return [...Map.groupBy(matches, ({ message }) => message.replaceAll(/\d+/g, '')).values()]
    .flatMap((alike) => alike.slice(0, 1))
    .slice(0, linesMax)
    .sort((a, b) => a.ns - b.ns)
    .map(({ node, ns, text }) => ({ node, ns, text }));
}
