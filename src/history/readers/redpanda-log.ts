/**
 * `workload.log` of the transactional workloads of Redpanda's chaos tests: thread, microseconds since the last line, event, and what
 * belongs to it, separated by tabs. Producers send to a source; a stream reads it and sends what it read to a target, each message
 * in a transaction of its own; a consumer reads the target. As operations of Kafka's checker:
 *
 * | events of a thread | operation |
 * |---|---|
 * | `send` id, then `ok` offset or `err` | `send` to a partition of the source |
 * | `read` offset key partition id | `poll` of that partition |
 * | `tx`, `cmt` or `brt`, then `ok` or `err` | `send` of that to the target, which `brt` takes back |
 * | `seen` offset key server partition id | `poll` of the target |
 * | `constructed` | `subscribe`: a new consumer may begin anywhere |
 */

import type { Json } from '../operation.ts';
import { FAIL, INFO, INVOKE, OK } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { exactInteger } from './json-text.ts';
import { problemAt, quoted } from './problem.ts';
import { eachLine, type ScanOptions, type Scanner } from './scanner.ts';

const TARGET = 'target';

/** Whether a history that begins with `head` is such a log. */
export const isWorkloadLog = (head: string): boolean =>
  /^-?\d+\t\d+\t(?:started|constructing|constructed|event|log|send|read|seen|tx|cmt|brt|ok|err)(?:\t|\r?\n|$)/.test(
    head,
  );

/** Events that don't concern messages, and `cmt`, whose outcome only its response gives. */
const idle: readonly string[] = ['constructing', 'event', 'log', 'cmt'];

const offsetOf = (text: string): Json => (/^\d{1,30}$/.test(text) ? exactInteger(text) : Number(text));

/** The state of a thread. */
interface Thread {
  /** The partition that it sends to. */
  partition: string;
  /** Its pending send. */
  sent: Json;
  isAborted: boolean;
  /** The last message that it read, in the form in which it is forwarded to the target. */
  message: string;
}

export function redpandaLog(historyBuilder: HistoryBuilder, { source, tolerateCut, note }: ScanOptions): Scanner {
  const { builder } = historyBuilder;
  const threads = new Map<string, Thread>();
  let line = 1;
  let us = 0;

  const read = (text: string, isLast: boolean): void => {
    const fields = text.replace(/\r$/, '').split('\t');
    const [who = '', since = '', event = '', ...args] = fields;
    if (text.trim() === '') return;
    const wrong = (expected: string, found: string): Error =>
      problemAt(source, line, 1, { expected, found, cut: isLast });
    if (!/^(?:-1|\d{1,9})$/.test(who) || !/^\d+$/.test(since) || event === '') {
      if (!isLast || !tolerateCut) throw wrong('a thread, microseconds and an event, separated by tabs', quoted(text));
      note(`${source}:${line}: the last line is cut off and was left out.`);
      return;
    }
    us += Number(since);
    // Thread -1 is the harness, which logs what it does to the cluster.
    if (who === '-1') return;
    const thread = threads.get(who) ?? { partition: who, sent: null, isAborted: false, message: '' };
    threads.set(who, thread);
    const take = (type: number, f: string, value: Json): void => {
      historyBuilder.order.line = line;
      const problem = historyBuilder.client(
        Number(who),
        type,
        builder.name(historyBuilder.renames.of(f)),
        -1,
        builder.value(value),
        us * 1000,
        -1,
        undefined,
      );
      if (problem !== null) throw wrong(problem.expected, problem.found);
    };
    const poll = (partition: string, offset: string, message: string): void => {
      take(INVOKE, 'poll', [['poll']]);
      take(OK, 'poll', [['poll', { [partition]: [[offsetOf(offset), message]] }]]);
    };
    const send = (partition: string, message: string): void => {
      thread.sent = [['send', partition, message]];
      take(INVOKE, 'send', thread.sent);
    };
    const end = (type: number, offset: string | undefined): void => {
      if (thread.sent === null) return;
      const [[, partition, message]] = thread.sent as unknown as readonly [readonly [string, string, string]];
      const isKnown = type === OK && offset !== undefined && offset !== '';
      take(type, 'send', isKnown ? [['send', partition, [offsetOf(offset), message]]] : thread.sent);
      thread.sent = null;
      thread.isAborted = false;
    };
    switch (event) {
      case 'started':
        thread.partition = args[2] ?? thread.partition;
        return;
      case 'constructed':
        take(INVOKE, 'subscribe', [TARGET]);
        take(OK, 'subscribe', [TARGET]);
        return;
      case 'send':
        send(thread.partition, args[0] ?? '');
        return;
      case 'read': {
        const [offset = '', key = '', partition = '', id = ''] = args;
        thread.message = [key, partition, id].join(' ');
        poll(partition, offset, id);
        return;
      }
      case 'seen': {
        const [offset = '', , ...message] = args;
        poll(TARGET, offset, message.join(' '));
        return;
      }
      case 'tx':
        send(TARGET, thread.message);
        return;
      case 'brt':
        thread.isAborted = true;
        return;
      case 'ok':
        end(thread.isAborted ? FAIL : OK, args[0]);
        return;
      case 'err':
        end(INFO, undefined);
        return;
      default:
        historyBuilder.order.line = line;
        if (!idle.includes(event)) historyBuilder.unread(OK, [[event, args.join(' ')]]);
    }
  };

  return {
    scan: (...part) =>
      eachLine(part, (text, isLast) => {
        read(text, isLast);
        if (!isLast) line++;
      }),
    place: () => ({ line, column: 1 }),
  };
}
