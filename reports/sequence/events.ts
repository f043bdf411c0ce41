/** Reads the events of a cluster from its trace and history: leaders, faults, exits and restarts. */

import { describeSite } from '../../src/cluster/sites.ts';
import { fieldsOf } from '../../src/core/json.ts';
import { isLeading } from '../../src/core/roles.ts';
import { baseName, idleFate } from '../../src/history/nemesis-record.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { isDiskLoss, isLastChange, isRecovery } from '../../src/store/trace.ts';
import { duration, listed, moment, shorten } from '../format/values.ts';
import { type NodeStory, type RolePeriod, describeRole, groupOf, isHalfReported } from '../protocols/timeline.ts';
import { faultLabel, faultName, type FaultInterval } from '../run/fault-intervals.ts';
import { shortCrash } from '../run/short-reason.ts';
import { announcesLeader, type LogQuery } from './logs.ts';
import type { ProgramFailure } from '../../src/core/crash-output.ts';
import { countLeading, intervalsAt } from '../run/intervals.ts';

export interface ClusterEvent {
  readonly kind: 'leader' | 'fault' | 'down' | 'up' | 'step' | 'operation' | 'violation';
  readonly ns: number;
  /** The end of the state that it begins: a leadership, a fault or a downtime. */
  readonly untilNs?: number;
  readonly text: string;
  /** The nodes that a fault hits, or that go down. */
  readonly nodes?: readonly string[];
  /** Another node, or one that only the logs name, takes the lead. */
  readonly failover?: { readonly from: string | undefined };
  /** The node whose faults and clock are stated, and for which moment. */
  readonly at?: { readonly node: string; readonly ns: number };
  /** Orders steps that have the same time. */
  readonly order?: number;
  /** An administrator changes members or moves data, which bears on every node. */
  readonly isReconfiguration?: boolean;
  readonly details?: readonly string[];
  readonly logs?: LogQuery;
  /** The node and the period whose messages are counted. `label` names the period. */
  readonly traffic?: { readonly node: string; readonly fromNs: number; readonly label: string };
}

/** The roles of servers are polled, so a change may be this much older than its record. */
const pollLagNs = 2e9;
/** How long after a restart or healing a node's log and reads count as its recovery. */
const recoveryNs = 10e9;
const electionNs = 1e9;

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
export function leaderEvents(
  stories: readonly NodeStory[],
  trace: readonly TraceRecord[],
  termName: string,
): readonly ClusterEvent[] {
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

/** The failovers that a poll showed only after `ns`, but that may have come before. */
export function lateFailovers(stories: readonly NodeStory[], ns: number, termName: string): readonly ClusterEvent[] {
  return stories.flatMap(({ node, polled = [] }): readonly ClusterEvent[] => {
    const index = polled.findIndex(({ fromNs }) => fromNs > ns);
    const [before, after] = [polled[index - 1], polled[index]];
    if (before === undefined || after === undefined || before.toNs > ns || after.fromNs > ns + pollLagNs) return [];
    if (isLeading(before.role) || !isLeading(after.role)) return [];
    return [
      {
        kind: 'leader',
        ns: after.fromNs,
        text: `A poll shows that ${node} has become ${describeRole(after, termName)}.`,
        details: [
          `That may have happened before the violation: it was last known to be ${before.role} at ${moment(before.toNs)}.`,
        ],
        failover: { from: undefined },
        logs: { topic: 'election', nodes: [node], fromNs: before.toNs - pollLagNs, toNs: after.fromNs },
      },
    ];
  });
}

function reportedLeaders(stories: readonly NodeStory[], termName: string): readonly ClusterEvent[] {
  const all = stories.flatMap(leaderships).sort((a, b) => a.fromNs - b.fromNs);
  const leadersAt = intervalsAt(all);
  return all.flatMap(({ node, role, term, fromNs, toNs, next }): readonly ClusterEvent[] => {
    const logs = (topic: LogQuery['topic'], ns: number): LogQuery => ({
      topic,
      nodes: [node],
      fromNs: ns - pollLagNs,
      toNs: ns,
    });
    const title = describeRole({ role, term }, termName);
    const rivals = leadersAt(fromNs)
      .filter((one) => one.node !== node && one.fromNs < fromNs && one.toNs > fromNs)
      .map((one) => one.node);
    const overlap = rivals.length === 0 ? '' : ` The last reported role of ${listed(rivals)} is ${role}, too.`;
    const from = all[countLeading(all, (one) => one.fromNs < fromNs) - 1]?.node;
    const failover = from !== undefined && from !== node && { failover: { from } };
    const period = { kind: 'leader', ns: fromNs, untilNs: next?.fromNs ?? Infinity, ...failover } as const;
    const own = stories.find((story) => story.node === node)?.stretches ?? [];
    const isFirstRole = own.every((one) => one.fromNs >= fromNs || (one.role === null && one.up)) && fromNs < pollLagNs;
    const start = isFirstRole
      ? { ...period, text: `${node} is ${title}.` }
      : {
          ...period,
          text: `${node} becomes ${title}.${overlap}`,
          logs: logs('election', fromNs),
          traffic: { node, fromNs: fromNs - electionNs, label: 'In the second before' },
        };
    if (next?.up !== true || isLeading(next.role)) return [start];
    const text = `${node} steps down, and is ${next.role}.`;
    return [start, { kind: 'leader', ns: next.fromNs, text, logs: { ...logs('demotion', toNs), toNs: next.fromNs } }];
  });
}

/** The nodes log one failover within this time. */
const failoverNs = 2e9;

/** For servers that report no roles. */
function loggedFailovers(trace: readonly TraceRecord[]): readonly ClusterEvent[] {
  const groups: TraceRecord[][] = [];
  for (const record of trace.filter(announcesLeader).sort((a, b) => a.time - b.time)) {
    const group = groups.at(-1);
    if (group?.[0] !== undefined && record.time - group[0].time <= failoverNs) group.push(record);
    else groups.push([record]);
  }
  return groups.map((group) => {
    const [fromNs, toNs] = [group[0]?.time ?? 0, group.at(-1)?.time ?? 0];
    const nodes = [...new Set(group.map(({ node }) => node))];
    return {
      kind: 'leader',
      ns: fromNs,
      text: `${listed(nodes)} ${nodes.length === 1 ? 'logs' : 'log'} a new leader.`,
      failover: { from: undefined },
      logs: { topic: 'failover', nodes, fromNs, toNs },
    };
  });
}

/** The trace has the exits and restarts that these faults cause. */
const isKill = ({ kind }: FaultInterval): boolean => ['kill', 'power'].includes(baseName(kind));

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
const faultMeanings: ReadonlyMap<string, readonly string[]> = new Map([
  [
    'takeover asked',
    ['Each leader is asked to transfer its leadership, and then receives no messages until another node leads.'],
  ],
  ['takeover slow', ['Each leader gets a slow clock, and is cut off until another node leads.']],
  ['adversary', ['An adversary reads every message, and chooses when it arrives.']],
]);

export function faultEvents(faults: readonly FaultInterval[], nodes: readonly string[]): readonly ClusterEvent[] {
  return faults.flatMap((fault): readonly ClusterEvent[] => {
    if (isKill(fault) || idleFate(fault) !== undefined) return [];
    const { cut, fromNs, toNs, ended } = fault;
    const period = { kind: 'fault', ns: fromNs, untilNs: ended ? toNs : Infinity, nodes: fault.nodes } as const;
    const site = heldSite(fault);
    if (site !== null) {
      const text = `${site.isThread ? 'A thread of ' : ''}${listed(fault.nodes)} stalls for ${duration(toNs - fromNs)} before ${site.place}.`;
      return faults.some((other) => isKill(other) && isDuring(fault, other)) ? [] : [{ ...period, text }];
    }
    if (fault.kind === 'command')
      return [{ ...period, text: `An administrator starts “${faultName(fault)}” at ${listed(fault.nodes)}.` }];
    const details = fault.effect === 'absent' ? ['It was measured to have no effect.'] : [];
    if (cut === undefined)
      return [
        {
          ...period,
          details: [
            ...details,
            ...(faultMeanings.get(`${fault.kind} ${fault.shape}`) ?? faultMeanings.get(fault.kind) ?? []),
          ],
          isReconfiguration: ['membership', 'move', 'takeover', 'adversary'].includes(fault.kind),
          text: `Fault: ${faultLabel(fault)}${ended ? `, for ${duration(toNs - fromNs)}` : ''}.`,
        },
      ];
    const [begins, ends] =
      'clogged' in fieldsOf(fault.done)
        ? [`Messages are held back: ${cut}.`, `The held messages are released: ${cut}.`]
        : [`The network is cut: ${cut}.`, `The cut ${cut} heals.`];
    const start = { ...period, details, text: begins };
    const logs = { topic: 'healing', nodes, fromNs: toNs, toNs: toNs + recoveryNs } as const;
    return ended ? [start, { kind: 'fault', ns: toNs, text: ends, logs }] : [start];
  });
}

/** One time that a node went down, and what followed until the next. */
interface Outage {
  /** The first exit or crash. A node may have several processes. */
  readonly exit: TraceRecord;
  /** The last record before it that has a source line. */
  readonly lastStep: TraceRecord | undefined;
  crash?: TraceRecord;
  start?: TraceRecord;
  readonly changes: string[];
  readonly losses: string[];
  readonly reads: string[];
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
  for (const record of records) {
    const { kind, name, time, origin } = record;
    const isUp = outages.length === 0 || outages.at(-1)?.start !== undefined;
    if ((kind === 'exit' || kind === 'crash') && isUp)
      outages.push({ exit: record, lastStep, changes: [], losses: [], reads: [] });
    // The origin of a request is in the client.
    if (['send', 'reply', 'file', 'log'].includes(kind) && origin?.lines[0] !== undefined) lastStep = record;
    if (kind === 'start') lastStep = undefined;
    const outage = outages.at(-1);
    if (outage === undefined || (kind !== 'crash' && systemFile.test(name))) continue;
    if (kind === 'crash') outage.crash ??= record;
    else if (kind === 'start') outage.start ??= record;
    else if (isDiskLoss(record)) outage.losses.push(name);
    else if (isLastChange(record)) outage.changes.push(...describeChange(record));
    else if (isRecovery(record) && time - (outage.start?.time ?? time) <= recoveryNs)
      outage.reads.push(`${name} (${detailOf(record)})`);
  }
  return outages;
}

const itemsMax = 5;
const crashMax = 300;

const firstItems = (items: readonly string[], separator: string): string =>
  [...items.slice(0, itemsMax), ...(items.length > itemsMax ? ['…'] : [])].join(separator);

/** A program reads its configuration first and its data last, and stops at the file that it can't read. */
const lastItems = (items: readonly string[]): string =>
  [...(items.length > itemsMax ? ['…'] : []), ...items.slice(-itemsMax)].join(', ');

const nodesOf = (outages: readonly Outage[]): readonly string[] =>
  outages.map(({ exit }) => exit.node).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

/** One line for all nodes with the same text. An empty text has none. */
const perNode = (outages: readonly Outage[], describe: (outage: Outage) => string): readonly string[] =>
  [...Map.groupBy(outages, describe)].flatMap(([text, same]) =>
    text === '' ? [] : `${nodesOf(same).join(', ')}: ${text}`,
  );

function downEvent(
  outages: readonly Outage[],
  fault: FaultInterval | undefined,
  faults: readonly FaultInterval[],
  crashes: readonly ProgramFailure[],
): ClusterEvent {
  const nodes = nodesOf(outages);
  const ns = Math.min(...outages.map(({ exit }) => exit.time));
  const untilNs = Math.max(...outages.map(({ start }) => start?.time ?? Infinity));
  const details = [
    ...perNode(outages, ({ lastStep }) =>
      lastStep === undefined ? '' : `last traced at ${lastStep.origin?.lines[0]?.at}, at ${moment(lastStep.time)}`,
    ),
    ...perNode(outages, ({ changes }) =>
      changes.length === 0 || fault === undefined ? '' : `last changes to files: ${changes.join(', ')}`,
    ),
    ...perNode(outages, ({ losses }) => (losses.length === 0 ? '' : `the disk ${firstItems(losses, '; it ')}`)),
  ];
  const event = { kind: 'down', ns, untilNs, details, nodes } as const;
  if (fault !== undefined) {
    const how = 'graceMs' in fieldsOf(fault.done) ? 'shut down' : 'killed';
    const [one, many] = baseName(fault.kind) === 'power' ? ['loses power', 'lose power'] : [`is ${how}`, `are ${how}`];
    return { ...event, text: `${listed(nodes)} ${nodes.length === 1 ? one : many}${placeOfDeath(fault, faults)}.` };
  }
  const crash = outages[0]?.crash;
  const how = crash === undefined ? 'goes down.' : ['crashes', crash.name, detailOf(crash)].filter(Boolean).join(': ');
  const logs = { topic: 'crash', nodes, fromNs: ns - pollLagNs, toNs: crash?.time ?? ns } as const;
  return { ...event, text: `${listed(nodes)} ${shorten(shortCrash(how, crashes), crashMax)}`, logs };
}

/** Restarts that are further apart have their own events, since an election may lie between them. */
const togetherNs = 0.2e9;

function upEvents(outages: readonly Outage[]): readonly ClusterEvent[] {
  const ns = Math.min(...outages.map(({ start }) => start?.time ?? Infinity));
  if (!Number.isFinite(ns)) return [];
  const first = outages.filter(({ start }) => start !== undefined && start.time <= ns + togetherNs);
  const nodes = nodesOf(first);
  return [
    {
      kind: 'up',
      ns,
      text: `${listed(nodes)} ${nodes.length === 1 ? 'restarts' : 'restart'}.`,
      details: perNode(first, ({ reads }) => (reads.length === 0 ? '' : `reads ${lastItems(reads)}`)),
      logs: { topic: 'restart', nodes, fromNs: ns, toNs: ns + recoveryNs },
    },
    ...upEvents(outages.filter((outage) => !first.includes(outage))),
  ];
}

/** Nodes that are killed together share their events. */
export function outageEvents(
  records: readonly TraceRecord[],
  faults: readonly FaultInterval[],
  crashes: readonly ProgramFailure[] = [],
): readonly ClusterEvent[] {
  const kills = faults.filter(isKill);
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
  return [...groups.values()].flatMap(({ fault, outages }) => [
    downEvent(outages, fault, faults, crashes),
    ...upEvents(outages),
  ]);
}

const areDownTogether = (a: Outage, b: Outage): boolean =>
  a.exit.time < (b.start?.time ?? Infinity) && b.exit.time < (a.start?.time ?? Infinity);
