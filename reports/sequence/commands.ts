/** The commands that a replicated service applied to one key, such as the grants and expiries of a lock. */

import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { isOfThings } from '../../src/store/trace.ts';
import { listed, shorten, value } from '../format/values.ts';
import { naming } from '../space-time/named.ts';
import type { ClusterEvent } from './events.ts';
import { formatPayload, noFocus, type ProtocolTrace } from './step-text.ts';
import type { NodeStep } from './steps.ts';

const textMax = 150;
const stateMax = 400;
const aftermathNs = 0.5e9;

function describeCommand({ name, detail }: TraceRecord, { clients }: ProtocolTrace): string {
  const { f, value: argument = null, session, came, went } = fieldsOf(detail);
  const owned = (text: string, owner: Json = null): string =>
    clients.has(owner) ? `${text} of ${clients.get(owner)}` : text;
  const [removed = [], added = []] = [went, came].map((things) =>
    listOf(things)
      .map(fieldsOf)
      .map((thing) => owned(typeof thing['name'] === 'string' ? thing['name'] : '?', thing['session'])),
  );
  const effects = Object.entries({
    removes: removed.filter((one) => !added.includes(one)),
    changes: removed.filter((one) => added.includes(one)),
    adds: added.filter((one) => !removed.includes(one)),
  }).flatMap(([verb, names]) => (names.length === 0 ? [] : `${verb} ${shorten(listed(names), textMax)}`));
  const command = [
    value(f),
    name,
    f === 'expire' ? 'lease' : '',
    argument === null ? '' : formatPayload(argument, noFocus),
  ]
    .filter(Boolean)
    .join(' ');
  return `applies ${owned(`“${shorten(command, textMax)}”`, session)}${effects.length === 0 ? '' : `, which ${effects.join(', and ')}`}`;
}

const eventAt = ({ node, ns, index }: NodeStep, clause: string): ClusterEvent => ({
  kind: 'step',
  ns,
  order: index,
  at: { node, ns },
  text: `${node} ${clause}.`,
});

/** Every replica applies every command, and again after a restart. So each is listed once, unless its effects differ. */
function commandsOn(key: string, trace: ProtocolTrace) {
  const effective = new Map<string, ClusterEvent>();
  /** Those that only the log shows, by their session and number. */
  const others = new Map<string, ClusterEvent | null>();
  /** Those that no client has sent, such as expiries. */
  const internal: ClusterEvent[] = [];
  const isOfKey = naming(key);
  for (const step of trace.steps) {
    for (const record of step.records.filter((one) => isOfThings(one) && (one.name === key || one.name === ''))) {
      const { session, sequence, state } = fieldsOf(record.detail);
      const identity = JSON.stringify(record.detail);
      if (effective.has(identity)) continue;
      const event = {
        ...eventAt(step, describeCommand(record, trace)),
        // One step may apply several commands.
        order: step.index + step.records.indexOf(record) / step.records.length,
        details:
          typeof state === 'string'
            ? [`State of ${record.name || 'the store'} after it: ${shorten(state, stateMax)}`]
            : [],
      };
      effective.set(identity, event);
      if (!trace.clients.has(session ?? null)) internal.push(event);
      others.set(`(${value(session)}.${value(sequence)})`, null);
    }
    for (const { what, isDecided } of key === '' ? [] : step.changes.flatMap(({ after }) => after)) {
      const request = what.slice(what.lastIndexOf(' ') + 1);
      if (isDecided && !others.has(request) && isOfKey(what))
        others.set(
          request,
          eventAt(step, `commits “${shorten(trace.withClient(what).replace(/^expire \S+/, '$& lease'), textMax)}”`),
        );
    }
  }
  return {
    effective: [...effective.values()],
    internal,
    others: [...others.values()].filter((event) => event !== null),
  };
}

/**
 * The most telling first: those that name one of the `subjects` or what is `missing`, then those of the `clients` and of the nodes themselves,
 * and then the latest. Empty unless the nodes report the effects of their commands.
 */
export function commandEvents(
  trace: ProtocolTrace,
  key: string,
  subjects: readonly string[],
  clients: readonly string[],
  missing: readonly string[] = [],
): readonly ClusterEvent[] {
  const all = commandsOn(key, trace);
  // A loss may be noticed much later, and the commands in between say nothing about it.
  const untilNs = all.effective.findLast(({ text }) => missing.some((thing) => naming(thing)(text)))?.ns ?? Infinity;
  const [effective = [], internal = [], others = []] = [all.effective, all.internal, all.others].map((events) =>
    events.filter(({ ns }) => ns <= untilNs + aftermathNs),
  );
  if (effective.length === 0) return [];
  const mentioning = (
    events: readonly ClusterEvent[],
    words: readonly string[],
    most: number,
  ): readonly ClusterEvent[] =>
    events
      .filter(({ text }) => words.some((word) => naming(word)(text)))
      .slice(-most)
      .reverse();
  const ranked = new Set([
    ...mentioning(effective, [...missing, ...subjects], 6),
    ...clients.flatMap((client) => mentioning(effective, [client], 2)),
    ...internal.slice(-2).reverse(),
    ...effective.slice(-4).reverse(),
  ]);
  const fromNs = Math.min(...[...ranked].map(({ ns }) => ns));
  const meanwhile = others.filter(({ ns }) => ns >= fromNs);
  return [...new Set([...ranked, ...mentioning(meanwhile, [...clients, 'session'], 5), ...meanwhile.slice(-2)])];
}
