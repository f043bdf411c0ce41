/**
 * Checks liveness. In the last phase of a run, a quorum is healthy while the other nodes stay faulty. After a settling
 * time, clients must be served, and elections in the quorum must have stopped. The faults stay because healing would
 * hide bugs that only a lasting asymmetric fault shows.
 */

import { withoutMarkup } from '../../../systems/operations/error-pages.ts';
import type { NodeId } from '../../../systems/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { count, moment, operation as operationText, shorten } from '../../../reports/format/values.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { isList } from '../../core/json.ts';
import { isLeading } from '../../core/roles.ts';
import type { Operation } from '../../history/operation.ts';
import type { ProgressPhase } from '../../store/plan.ts';
import { generalized } from '../../core/cause.ts';
import { OutageWatch, pendingMarginMs, type OutageRule } from '../../../checkers/outage.ts';

export type ProgressFailure =
  /** Clients kept sending operations, and none succeeded. */
  | {
      readonly kind: 'no-progress';
      /** The state in which the cluster is stuck. Absent if no node has ever led. */
      readonly subclass?: string;
      readonly reason: string;
      /** The reason without what the steps repeat. */
      readonly brief?: string;
      /** The history index of the last operation that did not succeed. */
      readonly operation?: number;
      /** One sentence each: when progress ended, which node waits for which, and the errors that clients got. */
      readonly steps: readonly string[];
      /** The last operation that succeeded, if any did. */
      readonly others: readonly number[];
      /** Present if the other nodes serve. */
      readonly stuckNodes?: readonly NodeId[];
    }
  /** Roles never stop changing. */
  | {
      readonly kind: 'no-stable-leader';
      readonly reason: string;
      readonly operation?: never;
      readonly subclass?: never;
    };

/** The role, term and leader that a node last reported. */
interface NodeStatus {
  role?: string;
  term?: number;
  leader?: string | null;
  /** A server has reported a role before, and now gives no status. */
  isSilent?: boolean;
}

/** `n1 follows n3 in term 4`. */
function describeStatus(node: NodeId, { role, term, leader, isSilent }: NodeStatus, isServer: boolean): string {
  if (isSilent === true) return `${node} does not answer`;
  const inTerm = term === undefined ? '' : ` in term ${term}`;
  if (isLeading(role)) return `${node} leads${inTerm}`;
  if (leader !== undefined && leader !== null) return `${node} waits for ${leader}${inTerm}`;
  if (role !== undefined) return `${node} is ${role}${leader === null ? ' without a leader' : ''}${inTerm}`;
  // Most servers report no roles.
  return `${node} ${isServer ? 'is up' : 'says nothing'}${inTerm}`;
}

/** The subclass of an outage in which all nodes that should serve are up, by how many of them lead. */
export const stateByLeaders = (leaders: number): string =>
  ['no leader', 'a leader that does not serve'][leaders] ?? 'several leaders';

/** This many successes count as progress. */
const successesNeeded = 5;
/** Roles that are unchanged for this long are stable: several times the longest election timeout. */
const steadyMs = 3000;

/** The deadline of the liveness phase. */
export const progressEndMs = ({ fromMs, settleMs }: ProgressPhase): number => fromMs + 2 * settleMs;

/** Tracks the status that nodes report through probes. */
function trackStatuses(quorum: readonly NodeId[], isServers: boolean) {
  /** For every running node, because the quorum may be waiting for a node outside it. */
  const statuses = new Map<NodeId, NodeStatus>();
  const withRoles = new Set<NodeId>();
  let hasLeaders = false;
  return {
    onNodeEvent({ kind, name, node, detail }: NodeEvent): void {
      if (kind === 'start') statuses.set(node, { isSilent: isServers && withRoles.has(node) });
      else if (kind === 'exit') statuses.delete(node);
      const status = kind === 'probe' ? statuses.get(node) : undefined;
      if (status === undefined) return;
      if (name === 'role') {
        withRoles.add(node);
        hasLeaders ||= isLeading(detail);
        status.isSilent = isServers && typeof detail !== 'string';
      }
      if (name === 'role' && typeof detail === 'string') status.role = detail;
      else if (name === 'term' && typeof detail === 'number') status.term = detail;
      else if (name === 'leader' && (typeof detail === 'string' || detail === null)) status.leader = detail;
    },
    /** The same in every run that is stuck in this way. */
    state(): string | undefined {
      if (!hasLeaders) return undefined;
      const all = quorum.map((node) => statuses.get(node));
      if (all.includes(undefined)) return 'a node is down';
      if (all.some((status) => status?.isSilent === true)) return 'a node does not answer';
      return stateByLeaders(all.filter((status) => isLeading(status?.role)).length);
    },
    /** One sentence per node about its current status. */
    describe(): readonly string[] {
      const all = new Set([...quorum, ...[...statuses.values()].flatMap(({ leader }) => leader ?? [])]);
      return [...all].sort().map((node) => {
        const status = statuses.get(node);
        return status === undefined ? `${node} is down` : describeStatus(node, status, isServers);
      });
    },
  };
}

/** Tracks the last leader, and when it stopped leading. */
function trackLeaders() {
  const leading = new Set<NodeId>();
  let last: { readonly node: NodeId; readonly atMs: number; readonly how: string } | null = null;
  return {
    onNodeEvent({ kind, name, node, detail }: NodeEvent, atMs: number): void {
      const isRole = kind === 'probe' && name === 'role';
      if (isRole && isLeading(detail)) leading.add(node);
      else if ((isRole || kind === 'exit') && leading.delete(node)) {
        last = { node, atMs, how: isRole ? 'stepped down' : 'went down' };
      }
    },
    /** Empty if there is a leader, or never was one. */
    describe(): readonly string[] {
      if (leading.size > 0 || last === null) return [];
      return [`${last.node} was the last to lead, and ${last.how} at ${moment(last.atMs * 1e6)}`];
    },
  };
}

/** How many distinct errors are shown. */
const refusalsMax = 5;

/** Counts the errors that clients received. */
function refusals() {
  const all = new Map<string, { readonly text: string; readonly times: number }>();
  const mostFrequent = (most: number): readonly string[] =>
    [...all.values()]
      .sort((a, b) => b.times - a.times)
      .slice(0, most)
      .map(({ text, times }) => `"${text}" (${count(times, 'time')})`);
  return {
    add(whole: string): void {
      const error = withoutMarkup(whole).replaceAll(/\s+/g, ' ');
      const name = generalized(error);
      const { text, times } = all.get(name) ?? { text: error.replaceAll(/^"|"$/g, ''), times: 0 };
      all.set(name, { text, times: times + 1 });
    },
    /** The most frequent ones, each in a sentence. */
    each: (): readonly string[] => mostFrequent(refusalsMax).map((error) => `clients got the error ${error}`),
    /** The two most frequent errors. Reads and writes often get different ones, and only one may name the cause. */
    describe(): string {
      return all.size === 0 ? '' : `; clients got the error ${mostFrequent(2).join(', and ')}`;
    },
  };
}

/** Whether the operation is one of these updates. Transactions count only if they write. */
export const isAmong = (updates: readonly string[], { f, value }: Pick<Operation, 'f' | 'value'>): boolean =>
  updates.includes(f) && (f !== 'txn' || (isList(value) && value.some((step) => isList(step) && step[0] !== 'r')));

/** The system has the first half of the phase to recover. An outage must not fill the second. */
const ruleOf = ({ fromMs, settleMs }: ProgressPhase): OutageRule => ({
  fromMs: fromMs + settleMs,
  limitMs: settleMs,
  failoverMs: 0,
});

/** `what` is an operation name, or `operation` for all kinds. */
function describeAttempts({ attempts: { length } }: OutageWatch, what: string): string {
  if (length === 1) return `the only ${what} did not succeed`;
  return `none of ${length} ${what === 'operation' ? '' : `${what} `}operations succeeded`;
}

/** With fewer updates of a kind, conflicts with others may explain all failures. */
const updatesNeeded = 5;

/** Checks that updates of each kind succeed if any were tried. Successful reads would hide that they don't. */
function updatesWatch(updates: readonly string[], phase: ProgressPhase) {
  const kinds = new Map<string, { isDone: boolean; readonly late: OutageWatch }>();
  const kindOf = (operation: Operation) => {
    if (!isAmong(updates, operation)) return undefined;
    const kind = kinds.get(operation.f) ?? { isDone: false, late: new OutageWatch(ruleOf(phase)) };
    kinds.set(operation.f, kind);
    return kind;
  };
  return {
    ask(operation: Operation, isLate: boolean): void {
      const kind = kindOf(operation);
      if (isLate) kind?.late.onAttempt(operation);
    },
    succeed(invocation: Operation, atMs: number): void {
      const kind = kindOf(invocation);
      if (kind !== undefined) kind.isDone = true;
      kind?.late.onSuccess(atMs);
    },
    areServed: (): boolean => [...kinds.values()].every(({ isDone }) => isDone),
    /** An update kind of which every late operation failed. */
    stalledKind: (able: readonly NodeId[]) =>
      [...kinds].find(([, { late }]) => late.evidence(progressEndMs(phase), able).length >= updatesNeeded),
  };
}

/** A single call may meet a connection that a pool has kept since the faults. */
export const nodeCallsNeeded = 2;

/** Checks that each of these nodes serves. The successes of the others would hide one that is stuck. */
function nodesWatch(nodes: readonly NodeId[], phase: ProgressPhase) {
  const all = new Map(
    nodes.map((node) => [node, { isDone: false, late: new OutageWatch(ruleOf(phase)), refused: refusals() }]),
  );
  const of = (invocation: Operation | undefined) => all.get(invocation?.node ?? '');
  return {
    askLate: (invocation: Operation): void => of(invocation)?.late.onAttempt(invocation),
    refuseLate: (invocation: Operation | undefined, error: string): void => of(invocation)?.refused.add(error),
    succeed(invocation: Operation | undefined, atMs: number): void {
      const node = of(invocation);
      if (node !== undefined) node.isDone = true;
      node?.late.onSuccess(atMs);
    },
    areServed: (): boolean => [...all.values()].every(({ isDone }) => isDone),
    /** `span` says when the operations were invoked. */
    failure(span: string): ProgressFailure | null {
      const [node, stuck] =
        [...all].find(([, { late }]) => late.evidence(progressEndMs(phase)).length >= nodeCallsNeeded) ?? [];
      if (node === undefined || stuck === undefined) return null;
      const reason = `at ${node}, ${describeAttempts(stuck.late, 'operation')} ${span}${stuck.refused.describe()}`;
      const operation = omitUndefined({ operation: stuck.late.attempts.at(-1)?.index });
      return { kind: 'no-progress', reason, steps: stuck.refused.each(), others: [], stuckNodes: [node], ...operation };
    },
  };
}

interface ProgressOptions {
  /** Each node of the quorum has to serve, and not only one of them. */
  readonly isEveryNode?: boolean;
  /** Each client of a server talks only to its own node, unless the definition says otherwise. */
  readonly isServers?: boolean;
  /** `Workload.updates`. Successful reads would hide that these fail. */
  readonly updates?: readonly string[];
}

export function progressWatch(phase: ProgressPhase, options: ProgressOptions = {}) {
  const { isServers = false, isEveryNode = false, updates = [] } = options;
  const { fromMs, settleMs, quorum } = phase;
  const settledMs = fromMs + settleMs;
  const endOfPhaseMs = progressEndMs(phase);
  let successes = 0;
  const late = new OutageWatch(ruleOf(phase));
  const watched = updatesWatch(updates, phase);
  const nodes = nodesWatch(isEveryNode ? quorum : [], phase);
  /** Once set, only the final steps of the run remain, and they may outlast the phase. */
  let wasEnough = false;
  const invoked = new Map<Operation['process'], Operation>();
  /** The last operation that succeeded before the phase ended. */
  let lastOk: { readonly invocation: Operation; readonly completion: Operation } | null = null;
  /** Roles that nodes of the quorum took on, and when. */
  const roleChanges: RoleChange[] = [];
  const roles = new Map<NodeId, string>();
  let role = false;
  const statuses = trackStatuses(quorum, isServers);
  const leaders = trackLeaders();
  const refused = refusals();
  const lastChangeMs = (): number => Math.max(fromMs, roleChanges.at(-1)?.atMs ?? 0);

  return {
    onOperation(operation: Operation): void {
      const { type, process, time, error } = operation;
      if (process === 'nemesis') return;
      const atMs = time / 1e6;
      const isLate = (ms: number): boolean => ms >= settledMs && ms <= endOfPhaseMs - pendingMarginMs(settleMs);
      if (type === 'invoke') {
        invoked.set(process, operation);
        if (atMs >= fromMs) watched.ask(operation, isLate(atMs));
        if (isLate(atMs)) late.onAttempt(operation);
        if (isLate(atMs)) nodes.askLate(operation);
        return;
      }
      const invocation = invoked.get(process);
      const since = (invocation?.time ?? 0) / 1e6;
      if (type !== 'ok') {
        if (!isLate(since) || error === undefined) return;
        refused.add(error);
        nodes.refuseLate(invocation, error);
        return;
      }
      if (atMs > endOfPhaseMs) return;
      if (invocation !== undefined) lastOk = { invocation, completion: operation };
      if (since >= fromMs) {
        successes++;
        nodes.succeed(invocation, atMs);
        if (invocation !== undefined) watched.succeed(invocation, atMs);
      }
      late.onSuccess(atMs);
    },
    /** `atMs` since the test's start. */
    onNodeEvent(event: NodeEvent, atMs: number): void {
      // After the phase everything is healed, so later statuses say nothing about the stall.
      if (atMs < endOfPhaseMs) {
        statuses.onNodeEvent(event);
        leaders.onNodeEvent(event, atMs);
      }
      const { kind, name, node, detail } = event;
      if (kind !== 'probe' || name !== 'role' || typeof detail !== 'string' || !quorum.includes(node)) return;
      role = true;
      if (roles.get(node) === detail) return;
      roles.set(node, detail);
      roleChanges.push({ atMs, node, role: detail });
    },
    /** Whether the phase can end at `atMs`: there has been enough progress, or its time is up. */
    isOver(atMs: number): boolean {
      if (atMs >= endOfPhaseMs) return true;
      const isServed = successes >= successesNeeded && watched.areServed() && nodes.areServed();
      wasEnough ||= isServed && (!role || atMs - lastChangeMs() >= steadyMs);
      return wasEnough;
    },
    /** Whether the clients have had the successes that the phase demands, however few. */
    hasServed: (): boolean => wasEnough || (successes > 0 && watched.areServed()),
    /** Null if there was progress, now or at an earlier `isOver`, or if there were too few operations to decide. */
    failure(endMs: number): ProgressFailure | null {
      if (endMs < endOfPhaseMs || wasEnough) return null;
      const span = `from ${seconds(settleMs)} to ${seconds(2 * settleMs)} after ${quorum.join(', ')} ${quorum.length === 1 ? 'was' : 'were'} healed`;
      // With servers, a node that could have served requests may never have received one.
      const able = isServers ? quorum : [];
      const noneSucceeded = late.evidence(endOfPhaseMs, able).length > 0;
      const [update, stalled] = noneSucceeded ? ['operation', { late }] : (watched.stalledKind(able) ?? ['', null]);
      if (stalled !== null) {
        const never =
          isServers && lastOk === null
            ? '; none succeeded before, either: "test --faults none --logs" shows what the nodes print'
            : '';
        const brief = `${describeAttempts(stalled.late, update)} ${span}`;
        const reason = `${brief}: ${statuses.describe().join(', ')}${refused.describe()}${never}`;
        const ended = noneSucceeded ? [endOfProgress(lastOk), ...leaders.describe()] : [];
        const steps = [...ended, ...statuses.describe(), ...refused.each()];
        const others = lastOk === null || !noneSucceeded ? [] : [lastOk.invocation.index];
        const operation = stalled.late.attempts.at(-1)?.index;
        return {
          kind: 'no-progress',
          reason,
          brief,
          steps,
          others,
          ...omitUndefined({ operation, subclass: statuses.state() }),
        };
      }
      return nodes.failure(span) ?? unstableRoles(roleChanges, phase, span, statuses.describe());
    },
  };
}

interface RoleChange {
  readonly atMs: number;
  readonly node: NodeId;
  readonly role: string;
}

/** Null if the roles were stable for a while after the time to settle. */
function unstableRoles(
  roleChanges: readonly RoleChange[],
  phase: ProgressPhase,
  span: string,
  statuses: readonly string[],
): ProgressFailure | null {
  const [settledMs, endOfPhaseMs] = [phase.fromMs + phase.settleMs, progressEndMs(phase)];
  const lateChanges = roleChanges.filter(({ atMs }) => atMs >= settledMs && atMs <= endOfPhaseMs);
  // The phase may be shorter than `steadyMs`.
  if (lateChanges.length === 0) return null;
  let quiet = settledMs;
  for (const { atMs } of [...lateChanges, { atMs: endOfPhaseMs }]) {
    if (atMs - quiet >= steadyMs) return null;
    quiet = atMs;
  }
  const led = lateChanges.filter(({ role }) => isLeading(role)).map(({ node }) => node);
  const names = [...new Set(led)];
  const by =
    names.length === 0
      ? 'no node became leader'
      : `${names.join(', ')} led ${names.length === 1 ? '' : 'in turn, '}${count(led.length, 'time')}`;
  return {
    kind: 'no-stable-leader',
    reason: `roles changed ${lateChanges.length} times ${span}, and ${by}: ${statuses.join(', ')}`,
  };
}

/** Describes the last successful operation. */
function endOfProgress(last: { readonly invocation: Operation; readonly completion: Operation } | null): string {
  if (last === null) return 'no operation had succeeded before';
  const { invocation, completion } = last;
  const what = operationText(invocation, completion, true);
  return `progress ended at ${moment(completion.time)}: process ${String(invocation.process)} was the last to be served, with ${shorten(what, 60)}`;
}

const seconds = (ms: number): string => `${Number((ms / 1000).toFixed(1))} s`;
