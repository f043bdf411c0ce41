/** Reads the steps of a cluster from its trace and history: leaders, faults, exits and restarts. */

import { rolesOf } from '../../checkers/data/roles.ts';
import { isKnownUpdate } from '../../checkers/data/updates.ts';
import { describeSite } from '../../src/cluster/sites.ts';
import { fieldsOf } from '../../src/core/json.ts';
import { onceEach } from '../../src/core/memoize.ts';
import { isLeading } from '../../src/core/roles.ts';
import { baseName, idleFate } from '../../src/history/nemesis-record.ts';
import type { History } from '../../src/history/operation.ts';
import { pairs } from '../../src/history/pairs.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { isDiskLoss, isLastChange, isRecovery } from '../../src/store/trace.ts';
import { duration, listed, moment, shorten } from '../format/values.ts';
import {
  type NodeStory,
  type RolePeriod,
  describeRole,
  groupOf,
  isHalfReported,
  pollLagNs,
} from '../summary/nodes/stories.ts';
import {
  faultAction,
  faultLabel,
  faultName,
  isBackground,
  isKill,
  type FaultInterval,
} from '../summary/fault-intervals.ts';
import { shortCrash } from '../summary/short-reason.ts';
import { announcesLeader, quotedLog } from './logs.ts';
import type { ClusterStep } from './evidence.ts';
import { firstWords, nodeList } from './wording.ts';
import { naming } from '../space-time/named.ts';
import type { ProgramFailure } from '../../src/core/crash-output.ts';
import { countLeading, intervalsAt } from '../summary/intervals.ts';

const at = (nodes: readonly string[], ns: number) =>
  ({ nodes, node: nodes.length === 1 ? (nodes[0] ?? null) : null, ns, endNs: ns, details: [] }) as const;

/** Views state a single node beside the sentence. */
const clauseFor = (nodes: readonly string[], singular: string, plural: string): string =>
  nodes.length === 1 ? singular : `${nodeList(nodes)} ${plural}`;

/** How long after a restart a node's reads count as its recovery. */
const recoveryNs = 10e9;

/** A node's periods as leader, each with the state that followed it. */
function leaderships({ node, stretches }: NodeStory) {
  const periods: (RolePeriod & { readonly node: string; readonly next: RolePeriod | undefined })[] = [];
  // A poll that gets no response says nothing about the role.
  const known = stretches.filter(({ role, up }) => role !== null || !up);
  for (const [i, stretch] of known.entries()) {
    if (!isLeading(stretch.role)) continue;
    const last = periods.at(-1);
    const continues = last?.next === stretch && (last.term === null || last.term === stretch.term);
    if (continues) periods.pop();
    periods.push({ ...stretch, fromNs: continues ? last.fromNs : stretch.fromNs, node, next: known[i + 1] });
  }
  return periods.filter((period) => !isHalfReported(period) || period.next?.up !== true);
}

/** The changes of leader in each group of nodes, from its roles or else from its logs. */
export function leaderSteps(
  stories: readonly NodeStory[],
  trace: readonly TraceRecord[],
  termName: string,
): readonly ClusterStep[] {
  const groups = [...Map.groupBy(stories, ({ node }) => groupOf(node)).values()];
  // The peers of a leader may have unrelated names, as in a compose project with `primary` and `replica1`.
  const hasLoneLeader = groups.some((peers) => peers.length === 1 && peers.flatMap(leaderships).length > 0);
  const reported = (hasLoneLeader ? [stories] : groups)
    .map((peers) => ({ peers, events: reportedLeaders(peers, termName) }))
    .filter(({ events }) => events.length > 0);
  const reporting = new Set(reported.flatMap(({ peers }) => peers.map(({ node }) => node)));
  return [
    ...reported.flatMap(({ events }) => events),
    ...loggedFailovers(trace.filter(({ node }) => !reporting.has(node))),
  ];
}

/** The changes of primary that the calls show, for servers that neither report nor log their roles. */
export const takeoverSteps = onceEach((history: History): readonly ClusterStep[] => {
  const calls = pairs(history.filter(({ process }) => process !== 'nemesis'));
  const { primaries, formerPrimaries } = rolesOf(calls, isKnownUpdate, history);
  // Without a former primary, the nodes may just have got their updates in turn.
  return (formerPrimaries.length === 0 ? [] : primaries.slice(1)).map(({ node, first }, i) => ({
    kind: 'leader',
    ...at([node], (first.completion ?? first.invocation).time),
    label: 'takes over',
    text: 'now acknowledges the updates',
    failover: { from: primaries[i]?.node },
  }));
});

/** The failovers that a poll showed only after `ns`, but that may have come before. */
export function lateFailovers(stories: readonly NodeStory[], ns: number, termName: string): readonly ClusterStep[] {
  return stories.flatMap(({ node, polled = [] }): readonly ClusterStep[] => {
    const index = polled.findIndex(({ fromNs }) => fromNs > ns);
    const [before, after] = [polled[index - 1], polled[index]];
    if (before === undefined || after === undefined || before.toNs > ns || after.fromNs > ns + pollLagNs) return [];
    if (isLeading(before.role) || !isLeading(after.role)) return [];
    return [
      {
        kind: 'leader',
        ...at([node], after.fromNs),
        label: 'leads',
        text: `is now ${describeRole(after, termName)}, possibly since before the violation`,
        details: [`A poll last showed it as ${before.role} at ${moment(before.toNs)}.`],
        failover: { from: undefined },
      },
    ];
  });
}

function reportedLeaders(stories: readonly NodeStory[], termName: string): readonly ClusterStep[] {
  const all = stories.flatMap(leaderships).sort((a, b) => a.fromNs - b.fromNs);
  const leadersAt = intervalsAt(all);
  return all.flatMap(({ node, role, term, fromNs, next }): readonly ClusterStep[] => {
    const title = describeRole({ role, term }, termName);
    const rivals = leadersAt(fromNs)
      .filter((one) => one.node !== node && one.fromNs < fromNs && one.toNs > fromNs)
      .map((one) => one.node);
    const overlap = rivals.length === 0 ? '' : `, while ${listed(rivals)} last reported that role too`;
    const from = all[countLeading(all, (one) => one.fromNs < fromNs) - 1]?.node;
    const failover = from !== undefined && from !== node && { failover: { from } };
    const period = {
      kind: 'leader',
      ...at([node], fromNs),
      label: 'leads',
      endNs: next?.fromNs ?? Infinity,
      ...failover,
    } as const;
    const own = stories.find((story) => story.node === node)?.stretches ?? [];
    const isFirstRole = own.every((one) => one.fromNs >= fromNs || (one.role === null && one.up)) && fromNs < pollLagNs;
    const start = isFirstRole
      ? { ...period, text: `is ${title}` }
      : {
          ...period,
          text: `becomes ${title}${overlap}`,
        };
    if (next?.up !== true || isLeading(next.role)) return [start];
    const text = `steps down, and is ${next.role}`;
    return [
      start,
      {
        kind: 'leader',
        ...at([node], next.fromNs),
        label: 'steps down',
        text,
      },
    ];
  });
}

/** The nodes log one failover within this time. */
const failoverNs = 2e9;

/** For servers that report no roles. */
function loggedFailovers(trace: readonly TraceRecord[]): readonly ClusterStep[] {
  const groups: TraceRecord[][] = [];
  for (const record of trace.filter(announcesLeader).sort((a, b) => a.time - b.time)) {
    const group = groups.at(-1);
    if (group?.[0] !== undefined && record.time - group[0].time <= failoverNs) group.push(record);
    else groups.push([record]);
  }
  return groups.map((group) => {
    const fromNs = group[0]?.time ?? 0;
    const nodes = [...new Set(group.map(({ node }) => node))];
    return {
      kind: 'leader',
      ...at(nodes, fromNs),
      label: 'new leader',
      text: `${clauseFor(nodes, 'logs', 'log')} a new leader`,
      failover: { from: undefined },
      details: group.slice(0, 1).map(quotedLog),
    };
  });
}

/** Where a hold has stopped a node or one of its threads; null for any other fault. */
function heldSite({ kind, done }: FaultInterval): { readonly place: string; readonly isThread: boolean } | null {
  const { site, at, stops } = fieldsOf(done);
  if (kind !== 'hold' || typeof site !== 'string') return null;
  return { place: describeSite({ site, ...(typeof at === 'string' && { at }) }), isThread: stops === 'thread' };
}

const isDuring = ({ nodes, fromNs, toNs }: FaultInterval, fault: FaultInterval): boolean =>
  fault.nodes.some((node) => nodes.includes(node)) && fromNs <= fault.fromNs && fault.fromNs <= toNs;

/** The end of the sentence about a kill, if a hold has chosen its place. */
function placeOfDeath(kill: FaultInterval, faults: readonly FaultInterval[]): string {
  const hold = faults.find((fault) => heldSite(fault) !== null && isDuring(fault, kill));
  const site = hold === undefined ? null : heldSite(hold);
  if (hold === undefined || site === null) return '';
  const stall = `, after its other threads have run for ${duration(kill.fromNs - hold.fromNs)} while one stalled`;
  return `${site.isThread ? stall : ''} before ${site.place}`;
}

/** For faults that act again and again, and whose single actions the history does not have. */
const faultMeanings: ReadonlyMap<string, string> = new Map([
  ['takeover asked', 'each leader is asked to hand over, and then hears nothing until another leads'],
  ['takeover slow', 'each leader gets a slow clock, and is cut off until another leads'],
  ['adversary', 'an adversary reads every message, and chooses when it arrives'],
]);

const reconfigurations = ['membership', 'move', 'takeover', 'adversary'];

function describeFault(fault: FaultInterval): string {
  const { kind, shape, cut, nodes, done } = fault;
  const site = heldSite(fault);
  if (site !== null) return `${site.isThread ? 'a thread ' : ''}stalls before ${site.place}`;
  if (kind === 'command') return `an administrator starts “${faultName(fault)}”`;
  if (kind === 'byzantine' && (fieldsOf(done)['traitor'] ?? shape) === 'twins')
    return 'runs as two copies with one identity, so it may tell its peers different things';
  if (cut !== undefined)
    return `${'clogged' in fieldsOf(done) ? 'messages are held back' : 'the network is cut'}: ${cut}`;
  const meaning = faultMeanings.get(`${kind} ${shape}`) ?? faultMeanings.get(kind);
  return meaning ?? `fault: ${nodes.length === 1 ? faultAction(fault) : faultLabel(fault)}`;
}

export function faultSteps(faults: readonly FaultInterval[]): readonly ClusterStep[] {
  const choosesKill = (fault: FaultInterval): boolean =>
    heldSite(fault) !== null && faults.some((other) => isKill(other) && isDuring(fault, other));
  return faults
    .filter((fault) => !isKill(fault) && idleFate(fault) === undefined && !choosesKill(fault))
    .map((fault) => {
      const { kind, fromNs, toNs, ended, effect } = fault;
      return {
        kind: 'fault',
        ...at(fault.nodes, fromNs),
        ...(reconfigurations.includes(kind) && { nodes: [] }),
        endNs: ended ? toNs : Infinity,
        ...(ended && { untilNs: toNs }),
        isBackground: isBackground(fault),
        label: faultName(fault),
        text: `${describeFault(fault)}${effect === 'absent' ? ' (no measured effect)' : ''}`,
      };
    });
}

/** One time that a node went down, and what followed until the next. */
interface Outage {
  /** The first exit or crash. A node may have several processes. */
  readonly exit: TraceRecord;
  /** The last record before it that has a source line. */
  readonly lastStep: TraceRecord | undefined;
  /** What the node has logged between its start and its next start. */
  readonly output: readonly TraceRecord[];
  crash?: TraceRecord;
  start?: TraceRecord;
  readonly changes: string[];
  readonly losses: string[];
  readonly reads: TraceRecord[];
}

const detailOf = ({ detail }: TraceRecord): string => (typeof detail === 'string' ? detail : '');

/** What any program reads, and the counters that every JVM publishes. */
const systemFile = /^\/etc\/|\/hsperfdata_/;

/** Empty if it is from the first start. */
function describeChange({ name, time, detail }: TraceRecord): readonly string[] {
  const ns = time - 1000 * Number(fieldsOf(detail)['agoUs']);
  return ns >= 0 ? [`${name} at ${moment(ns)}`] : [];
}

function outagesOf(records: readonly TraceRecord[]): readonly Outage[] {
  const outages: Outage[] = [];
  let lastStep: TraceRecord | undefined;
  let output: TraceRecord[] = [];
  for (const record of records) {
    const { kind, name, time, origin } = record;
    const isUp = outages.length === 0 || outages.at(-1)?.start !== undefined;
    if ((kind === 'exit' || kind === 'crash') && isUp)
      outages.push({ exit: record, lastStep, output, changes: [], losses: [], reads: [] });
    // The origin of a request is in the client.
    if (['send', 'reply', 'file', 'log'].includes(kind) && origin?.lines[0] !== undefined) lastStep = record;
    if (kind === 'start') [lastStep, output] = [undefined, []];
    if (kind === 'log') output.push(record);
    const outage = outages.at(-1);
    if (outage === undefined || (kind !== 'crash' && systemFile.test(name))) continue;
    if (kind === 'crash') outage.crash ??= record;
    else if (kind === 'start') outage.start ??= record;
    else if (isDiskLoss(record)) outage.losses.push(name);
    else if (isLastChange(record)) outage.changes.push(...describeChange(record));
    else if (isRecovery(record) && time - (outage.start?.time ?? time) <= recoveryNs) outage.reads.push(record);
  }
  return outages;
}

const itemsMax = 8;
const outputLinesMax = 5;
const crashMax = 300;
const clauseWordsMax = 16;

const nodesOf = (outages: readonly Outage[]): readonly string[] =>
  outages.map(({ exit }) => exit.node).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

/** A node may have a file for each key. Those of other keys are noise. */
function aboutKeys(texts: readonly string[], keys: readonly string[]): readonly string[] {
  const named = texts.filter((text) => keys.some((key) => naming(key)(text)));
  return named.length > 0 ? named : texts;
}

export interface OutageContext {
  readonly faults: readonly FaultInterval[];
  readonly crashes: readonly ProgramFailure[];
  /** The keys and nodes at issue, the most relevant first. */
  readonly keys: readonly string[];
  readonly nodes: readonly string[];
  /** A protocol reads its state at a restart. Of a server, the trace has only the sizes of files. */
  readonly isProtocol: boolean;
}

/** What the first node at issue has lost or read, or else any node. */
function describeDisk(
  outages: readonly Outage[],
  itemsOf: (outage: Outage) => readonly string[],
  { nodes, keys }: OutageContext,
) {
  const some = outages.filter((outage) => itemsOf(outage).length > 0);
  const [first] = [...nodes.flatMap((node) => some.filter(({ exit }) => exit.node === node)), ...some];
  return (
    first && { node: first.exit.node, text: firstWords(aboutKeys(itemsOf(first), keys).join(', '), clauseWordsMax) }
  );
}

const filesMax = 3;

/** The first few of many files would suggest that the others are intact. The trace, too, lists only some. */
function lossesOf({ losses }: Outage, { keys, isProtocol }: OutageContext): readonly string[] {
  return isProtocol && aboutKeys(losses, keys).length > filesMax
    ? [`loses changes to at least ${losses.length} files`]
    : losses;
}

const readsOf = ({ reads }: Outage): readonly string[] => [
  ...new Set(reads.map((record) => `${record.name}: ${detailOf(record)}`)),
];

function downStep(outages: readonly Outage[], fault: FaultInterval | undefined, context: OutageContext): ClusterStep {
  const nodes = nodesOf(outages);
  const ns = Math.min(...outages.map(({ exit }) => exit.time));
  const details = outages.flatMap(({ exit, lastStep, changes, losses }) =>
    [
      ...(lastStep === undefined
        ? []
        : [`last traced at ${lastStep.origin?.lines[0]?.at}, at ${moment(lastStep.time)}`]),
      ...(changes.length === 0 || fault === undefined ? [] : [`last changes to files: ${changes.join(', ')}`]),
      ...losses.slice(0, itemsMax).map((loss) => `the disk ${loss}`),
    ].map((line) => `${exit.node}: ${line}`),
  );
  const lost = describeDisk(outages, (outage) => lossesOf(outage, context), context);
  const loss = lost === undefined ? '' : `; ${nodes.length === 1 ? 'its' : `${lost.node}’s`} disk ${lost.text}`;
  const step = {
    kind: 'down',
    ...at(nodes, ns),
    endNs: Math.max(...outages.map(({ start }) => start?.time ?? Infinity)),
    details,
    hasLoss: lost !== undefined,
    restarts: upSteps(outages, context),
  } as const;
  if (fault !== undefined) {
    const isPower = baseName(fault.kind) === 'power';
    const how = 'graceMs' in fieldsOf(fault.done) ? 'shut down' : 'killed';
    const clause = isPower ? clauseFor(nodes, 'loses power', 'lose power') : `${clauseFor(nodes, 'is', 'are')} ${how}`;
    return {
      ...step,
      label: isPower ? 'power cut' : how,
      brief: `${clause}${placeOfDeath(fault, context.faults)}`,
      text: `${clause}${placeOfDeath(fault, context.faults)}${loss}`,
    };
  }
  const crash = outages[0]?.crash;
  const printed = [...details, ...outages.flatMap(({ output }) => output.slice(-outputLinesMax).map(quotedLog))];
  if (crash === undefined) return { ...step, label: 'down', text: `goes down${loss}`, details: printed };
  const how = ['crashes', crash.name, detailOf(crash)].filter(Boolean).join(': ');
  return { ...step, label: 'crashes', text: shorten(shortCrash(how, context.crashes), crashMax), details: printed };
}

/** Restarts that are further apart have their own steps, since an election may lie between them. */
const togetherNs = 0.2e9;

function upSteps(outages: readonly Outage[], context: OutageContext): readonly ClusterStep[] {
  const ns = Math.min(...outages.map(({ start }) => start?.time ?? Infinity));
  if (!Number.isFinite(ns)) return [];
  const first = outages.filter(({ start }) => start !== undefined && start.time <= ns + togetherNs);
  const nodes = nodesOf(first);
  const read = context.isProtocol ? describeDisk(first, readsOf, context) : undefined;
  const reading = read === undefined ? '' : `${nodes.length === 1 ? ', and' : `; ${read.node}`} reads ${read.text}`;
  return [
    {
      kind: 'up',
      ...at(nodes, ns),
      label: 'restarts',
      text: `${clauseFor(nodes, 'restarts', 'restart')}${reading}`,
      // A program reads its configuration first and its data last, and stops at the file that it can't read.
      details: first.flatMap((outage) =>
        readsOf(outage)
          .slice(-itemsMax)
          .map((text) => `${outage.exit.node} reads ${text}`),
      ),
    },
    ...upSteps(
      outages.filter((outage) => !first.includes(outage)),
      context,
    ),
  ];
}

/** Nodes that are killed together share their steps. */
export function outageSteps(records: readonly TraceRecord[], context: OutageContext): readonly ClusterStep[] {
  const kills = context.faults.filter(isKill);
  const causeOf = ({ exit: { node, time }, crash }: Outage): FaultInterval | undefined =>
    crash === undefined
      ? kills.findLast(
          ({ nodes, fromNs, toNs, ended }) => nodes.includes(node) && fromNs <= time && (time <= toNs || !ended),
        )
      : undefined;
  const groups = new Map<unknown, { readonly fault: FaultInterval | undefined; readonly outages: Outage[] }>();
  for (const own of Map.groupBy(records, ({ node }) => node).values()) {
    for (const outage of outagesOf(own)) {
      const fault = causeOf(outage);
      const shared = fault === undefined ? outage : `${fault.kind} ${fault.fromNs}`;
      // Some faults kill one node after the other, or one node several times.
      const isLater = groups.get(shared)?.outages.some((other) => !areDownTogether(outage, other)) === true;
      const key = isLater ? outage : shared;
      groups.set(key, { fault, outages: [...(groups.get(key)?.outages ?? []), outage] });
    }
  }
  return [...groups.values()].map(({ fault, outages }) => downStep(outages, fault, context));
}

const areDownTogether = (a: Outage, b: Outage): boolean =>
  a.exit.time < (b.start?.time ?? Infinity) && b.exit.time < (a.start?.time ?? Infinity);
