/** The facts about the node of a violation: all of them as rows, and the most telling as sentences. */

import { count, duration, listed, moment, number, shorten } from '../format/values.ts';
import type { OtherLeader } from '../protocols/responder.ts';
import { describeRole } from '../protocols/timeline.ts';
import { isBackground, isKill, type FaultInterval } from '../run/fault-intervals.ts';
import { describeFault } from '../run/outage-start.ts';
import { recentNs, type NodeFacts, type Silence } from './facts.ts';
import { describeFaultAt } from './faults.ts';
import type { LoggedLine } from './logs.ts';

interface Names {
  readonly nodes: readonly string[];
  /** What the system calls a term. */
  readonly term: string;
}

const itemsMax = 3;
const faultsMax = 8;
/** An older error has most likely come from a fault that is over. */
const currentNs = 1e9;
const quoteMax = { row: 220, sentence: 120 } as const;

const age = (thenNs: number, { ns }: NodeFacts): string =>
  ns > thenNs ? `${duration(ns - thenNs)} before` : 'just then';

/** `cut off from n1, for 2.1 s by then`, `pause, until 300 ms before`. */
function describeOwnFault(fault: FaultInterval, facts: NodeFacts, { nodes }: Names): string {
  const what = describeFaultAt(fault, facts.node, nodes);
  return fault.toNs >= facts.ns
    ? `${what}, for ${duration(facts.ns - fault.fromNs)} by then`
    : `${what}, for ${duration(fault.toNs - fault.fromNs)} until ${age(fault.toNs, facts)}`;
}

const describeRestart = ({ ns, kill }: NonNullable<NodeFacts['restart']>, facts: NodeFacts): string =>
  `${age(ns, facts)}${kill === undefined ? '' : `, after ${describeFault(kill)}`}`;

function describeLeader(leader: OtherLeader, { ns }: NodeFacts, { term }: Names): string {
  const when =
    leader.fromNs > ns ? ` at the next poll, ${duration(leader.fromNs - ns)} later` : ' at its last poll before';
  return `${leader.node}, ${describeRole(leader, term)}${leader.isCertain ? '' : when}`;
}

const errorCountOf = ({ errors }: NodeFacts): number => errors.reduce((sum, error) => sum + error.count, 0);

/** `code 1 (12 times)`. */
const describeExits = ({ exits }: Silence): string =>
  listed([...Map.groupBy(exits, ({ name }) => name)].map(([how, some]) => `${how} (${count(some.length, 'time')})`));

const describeLine = ({ ns, text, count: times }: Pick<LoggedLine, 'ns' | 'text' | 'count'>): string =>
  `${times > 1 ? `${count(times, 'time')} until` : 'at'} ${moment(ns)}: ${shorten(text, quoteMax.row)}`;

/** The markup of an error page would take the place of its message. */
const withoutTags = (text: string): string =>
  text.includes('</') ? text.replaceAll(/(?:\s*<[^<>]*>)+\s*/g, ' ').trim() : text;

const orNone = (lines: readonly string[], none = 'none'): readonly string[] => (lines.length === 0 ? [none] : lines);

export type FactRow = readonly [name: string, lines: readonly string[]];

export function factRows(facts: NodeFacts, names: Names): readonly FactRow[] {
  const { restart, faults, role, otherLeaders, errors, callCount, warnings, silence } = facts;
  const period =
    restart !== undefined && facts.ns - restart.ns < recentNs
      ? 'since that start'
      : `in the last ${duration(recentNs)}`;
  const kinds = errors
    .slice(0, itemsMax)
    .map(({ f, text, ns, count: times }) => `${f}, ${describeLine({ ns, text: withoutTags(text), count: times })}`);
  const rows: readonly FactRow[] = [
    ['Last start', [restart === undefined ? 'before the test' : describeRestart(restart, facts)]],
    [
      'Last faults',
      orNone(
        faults
          .slice(-faultsMax)
          .reverse()
          .map((fault) => describeOwnFault(fault, facts, names)),
      ),
    ],
    ['Role', [role ?? 'not known']],
    [
      'Other leaders',
      orNone(
        otherLeaders.map((leader) => describeLeader(leader, facts, names)),
        'none known',
      ),
    ],
    [
      'Errors',
      [
        callCount === 0
          ? `no call ${period}`
          : `${number(errorCountOf(facts))} of its last ${count(callCount, 'call')}`,
        ...kinds,
      ],
    ],
    ['Logged warnings', orNone(warnings.slice(-itemsMax).map(describeLine), `none ${period}`)],
  ];
  if (silence === undefined) return rows;
  const { exits, lastWords, repeated } = silence;
  const ofSilence: readonly FactRow[] = [
    ['Exits', exits.length === 0 ? [] : [describeExits(silence)]],
    ['Last words', lastWords.map(describeLine)],
    [`Repeated by ${repeated?.node}`, repeated === undefined ? [] : [describeLine(repeated)]],
  ];
  return [...rows, ...ofSilence.filter(([, lines]) => lines.length > 0)];
}

const quote = (text: string): string => `“${shorten(text, quoteMax.sentence)}”`;

/** The last faults at the node since its start, and that start unless it is older news. The rows have the background faults. */
function eventSentences(facts: NodeFacts, names: Names): readonly string[] {
  const { node, ns, restart } = facts;
  const faults = facts.faults.filter((one) => !isBackground(one) && !isKill(one) && one.toNs > (restart?.ns ?? 0));
  const [only] = faults;
  const isLast = !facts.faults.some((one) => isBackground(one) && one.fromNs > (faults.at(-1)?.toNs ?? ns));
  const which =
    only !== undefined && faults.length === 1
      ? `${isLast ? 'The last' : 'An earlier'} fault at ${node}: ${describeOwnFault(only, facts, names)}`
      : `${isLast ? 'The last' : 'Earlier'} faults at ${node}: ${[...new Set(faults.map((one) => describeFaultAt(one, node, names.nodes)))].join('; ')}`;
  const isRestartTold = restart !== undefined && (only === undefined || ns - restart.ns < recentNs);
  return [
    ...(only === undefined ? [] : [`${which}.`]),
    ...(isRestartTold ? [`${node} had restarted ${describeRestart(restart, facts)}.`] : []),
  ];
}

/** Sentences for the terminal and the banner. They don't repeat what `reason` quotes. */
export function tellingFacts(facts: NodeFacts, names: Names, reason: string): readonly string[] {
  const { node, errors, callCount, silence } = facts;
  const error = errors.find(({ ns, text }) => facts.ns - ns <= currentNs && !reason.includes(text));
  const { exits = [], lastWords = [], repeated } = silence ?? {};
  const words = (lastWords.findLast(({ isWarning }) => isWarning) ?? lastWords.at(-1))?.text;
  const hasWords = exits.length > 0 && !facts.hasFailedItself;
  return [
    silence !== undefined && exits.length > 1 && `${node} kept exiting: ${describeExits(silence)}.`,
    hasWords && words !== undefined && `The last words of ${node}: ${quote(words)}.`,
    repeated !== undefined && `${repeated.node} logged ${count(repeated.count, 'time')}: ${quote(repeated.text)}.`,
    ...eventSentences(facts, names),
    error !== undefined &&
      `Of the last ${count(callCount, 'call')} to ${node}, ${number(errorCountOf(facts))} had an error, such as ${quote(withoutTags(error.text))}.`,
  ].filter((sentence) => sentence !== false);
}
