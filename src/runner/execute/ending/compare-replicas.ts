/** Checks the claim `replicas-agree` at the end of a run: waits until all nodes have caught up and have the same data. */

import { constantDigest } from '../../watch/replication/digest-changes.ts';
import { divergences, replicaComparison, type Replica, type Disagreement } from '../../../../checkers/replicas.ts';
import { passOn, notApplicable, notChecked, notNeeded, type Verdict } from '../../../../checkers/verdict.ts';
import { rowOf, type FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { neededBy } from '../../../definitions/server.ts';
import { NoAnswer } from '../../../cluster/cluster.ts';
import { isList } from '../../../core/json.ts';
import { andMore } from '../../../history/format.ts';
import { drawnPart, machinesOf } from '../../../store/plan.ts';
import { administered } from '../../../workloads/protocol-client.ts';
import { differentData, differentMembers } from '../../check/replication.ts';
import { failedClaim, isChecked, isClaimed } from '../../resolve/claims.ts';
import { lastPositions, replicaSources, type ReplicaSource, lastMembers } from './replica-sources.ts';
import type { Run } from '../run.ts';
import { roleOf } from '../../../definitions/roles.ts';
import { exitedNodes, mayStop } from '../../check/bad-disk.ts';
import { withSubclass } from '../../../core/subclass.ts';
import { traitorsOf } from '../../plan/planned-faults.ts';
import { startTimeout } from '../../../cluster/timeouts.ts';
import { invalidityCheck } from './invalid-run.ts';
import { hasFatalHistory } from '../../watch/early-end.ts';

const claim = 'replicas-agree';
const pauseMs = { first: 50, max: 1_000, maxWithLargeValues: 15_000 };
/** Longer than the interval of any polls. */
const shortWaitMinMs = 3000;

/** Call it after the last operation. */
export async function checkReplicas(run: Run, stopped = exitedNodes(run)): Promise<Verdict> {
  const { system } = run.underTest;
  if (!isChecked(system, claim)) return notApplicable('it is not claimed');
  if (run.watchers.replication.digests.proven !== null) return notChecked('the digests have already differed');
  const sources = replicaSources(run);
  const byWorkload = notNeeded("the workload's final reads compare the nodes instead");
  if (sources.length === 0 && run.cluster.nodes.every((node) => lastMembers(run, node).length === 0)) return byWorkload;
  if (run.cluster.nodes.length - neededBy(system).length < 2) return notApplicable('it needs at least two nodes');
  const obstacle = whyUnhealthy(run);
  if (obstacle !== null) return notChecked(obstacle);
  const nodes = (await replicaNodes(run)).filter((node) => !stopped.includes(node));
  if (nodes.length < 2) return notChecked('too few nodes are known to be healthy members');
  // A node with a bad disk may differ from the others if it says that it is not ready.
  const unlessStopped = async (verdict: Verdict): Promise<Verdict> => {
    const unready = (await stoppedNodes(run)).filter((node) => nodes.includes(node));
    return unready.length === 0 ? verdict : checkReplicas(run, [...stopped, ...unready]);
  };
  const timeoutMs = timeoutMsOf(run);
  // Trials poll seldom. Statuses from before the last updates would agree, although a node no longer follows.
  const statusMs = run.plan.simulator.os?.statusMs;
  if (statusMs !== undefined) await run.cluster.clock.sleep(statusMs);
  const beganMs = run.cluster.clock.now();
  const members = await untilSameMembers(run, nodes);
  if (members.problems.length > 0) return unlessStopped(disagreement(run, members));
  if (sources.length === 0) return byWorkload;
  const atRest = await untilAgreedAtRest(run, nodes, timeoutMs);
  const result = atRest.problems.length > 0 ? atRest : await untilAgreed(run, nodes, sources, timeoutMs);
  const { problems, compared, omitted } = result;
  if (run.abort.signal.aborted) return notChecked('the run ended early');
  if (problems.length > 0) return unlessStopped(disagreement(run, result));
  if (run.timeouts.grace.settling > 1) {
    const times = { tookMs: run.cluster.clock.now() - beganMs, defaultMs: run.timeouts.replicasMs };
    run.watchers.service.slow.add({ field: 'settlesWithinS', what: 'The replicas differed', ...times });
  }
  const agreeing = nodes.filter((node) => compared.has(node));
  if (agreeing.length > 0)
    return withConstantDigest(run, {
      // Replicas that nobody has called agree anyway.
      ...passOn(run.history.callCount === 0 ? 0 : agreeing.length, 'replica'),
      summary: agreeing.some((node) => run.watchers.downtimeReads.isServedElsewhere(node) === true)
        ? `The clients of ${agreeing.join(', ')} read the same values after healing.`
        : `${agreeing.join(', ')} caught up and agreed after healing.`,
      ...aboutOmitted(run, omitted),
    });
  if (system.replicaDigest !== undefined)
    return notChecked('"replicaDigest" returned a value for no two nodes of a role or shard');
  const remedy = run.supports.runPrograms
    ? 'add "replicaDigest" to the definition, or a method "final" that reads a node\'s own copy'
    : 'report the probe "applied"';
  return notChecked(`the replicas could not be compared: ${remedy}`);
}

/** Lists the claim as not checked if updates have not changed the digest. What the comparison has found besides stays. */
function withConstantDigest({ watchers: { digestSamples }, underTest }: Run, verdict: Verdict): Verdict {
  if (digestSamples?.changes.isConstant !== true || digestSamples.updates() === 0) return verdict;
  const reason = `${constantDigest.problem}: ${constantDigest.advice}`;
  const subject = { kind: 'claim', name: claim, isRequired: isClaimed(underTest.system, claim) } as const;
  const checks = [...(verdict.checks ?? []), { ...subject, status: 'not-checked', reason } as const];
  return { ...verdict, summary: 'The digests were equal, but never changed.', checks };
}

function untilSameMembers(run: Run, nodes: readonly NodeId[]) {
  const statuses: ReplicaSource[] = [(node) => Promise.resolve(lastMembers(run, node))];
  return untilAgreed(run, nodes, statuses, timeoutMsOf(run), { classify: () => differentMembers });
}

/** Compares only the members in the statuses, and sends nothing. No fault may be in force. Null if they agree. */
export async function checkMembers(run: Run): Promise<Verdict | null> {
  const nodes = (await replicaNodes(run)).filter((node) => !mayStop(run, node));
  const result = await untilSameMembers(run, nodes);
  return result.problems.length === 0 ? null : disagreement(run, result, 'a change of the members');
}

function disagreement(
  run: Run,
  { problems, lag, subject, subclass, shortenedBy, isGivenUp, stuckNodes }: Awaited<ReturnType<typeof untilAgreed>>,
  since = 'the last operation',
): Verdict {
  if (run.abort.signal.aborted) return notChecked('the run ended early');
  const when =
    shortenedBy === null ? `${timeoutMsOf(run) / 1000} s after ${since}` : `after a short wait, since ${shortenedBy}`;
  // A lag decides the subclass, and may explain why the data differs.
  const quoted = [...new Set([lag ?? problems[0], problems[0]])];
  const found = `${quoted.join('; ')}${andMore(problems.length - quoted.length + 1)}`;
  // The replicas might still have agreed in time.
  if (isGivenUp) return notChecked(`the run was invalid already, so it ended while ${found}`);
  return failedClaim(run.underTest.system, claim, `${when}, ${found}`, {
    subclass,
    subject,
    ...(stuckNodes.length > 0 && { stuckNodes }),
  });
}

/** A replica that lags also has other data, so a lag goes first. */
function subclassOf(replicas: readonly Replica[], disagreements: readonly Disagreement[]): string {
  if (disagreements.length === 0) return 'a node does not answer';
  return disagreements.length > divergences(replicas).length ? 'a node lags' : differentData;
}

/** A node that shows no data while its peers do may be an arbiter, or a replica that has lost everything. */
function aboutOmitted({ underTest: { system } }: Run, nodes: readonly NodeId[]): Pick<Verdict, 'checks' | 'warning'> {
  const hasDigest = system.replicaDigest !== undefined;
  if (nodes.length === 0 || !(hasDigest || isClaimed(system, claim))) return {};
  const reason = `the node ${hasDigest ? 'returned no digest' : 'showed no data of its own'}, unlike others of its role`;
  const warning = `"replicaDigest" returned nothing for ${nodes.join(', ')}. That is for nodes that never store data, such as arbiters, which should have a role of their own. An empty replica must return a digest.`;
  return {
    checks: nodes.map((node) => ({
      kind: 'claim',
      name: `${claim} at ${node}`,
      isRequired: false,
      status: 'not-checked',
      reason,
    })),
    ...(hasDigest && { warning }),
  };
}

/**
 * Reads may go through the log. Once they have begun, no two statuses may be from the same position, and many of them
 * lead to a snapshot that repairs a replica which is stuck.
 */
async function untilAgreedAtRest(run: Run, nodes: readonly NodeId[], timeoutMs: number) {
  const statuses: ReplicaSource[] = [(node) => Promise.resolve(lastPositions(run, node))];
  const result = await untilAgreed(run, nodes, statuses, timeoutMs, { compare: divergences });
  if (result.problems.length > 0 || !run.supports.runPrograms) return result;
  if ((await untilAgreed(run, nodes, statuses, 0)).problems.length === 0) return result;
  // One key is read, because a follower may learn of a commit only with the next entry.
  return untilAgreed(run, nodes, replicaSources(run, 1), timeoutMs - Math.min(idleMs(run), timeoutMs / 2));
}

/**
 * Returns a test of whether the statuses of servers have come to agree, where that is claimed. It sends nothing, so a
 * replay without it is the same run. A node that is down or has left has no status.
 */
export function statusAgreement(run: Run): () => boolean {
  if (!isClaimed(run.underTest.system, claim)) return () => true;
  const compare = replicaComparison();
  const nodes = run.cluster.nodes.filter((node) => !neededBy(run.underTest.system).includes(node));
  return () => compare(nodes.flatMap((node) => [...lastPositions(run, node), ...lastMembers(run, node)])).length === 0;
}

/** Null if the run has ended with all faults healed, and with no failure that would explain a lagging node. */
function whyUnhealthy({ plan, watchers, abort, time, faults }: Run): string | null {
  const { course } = plan;
  if (watchers.failures.crashes.length > 0) return 'a node has crashed';
  if (course.kind === 'steps' || abort.signal.aborted) return 'the run ended early';
  if ((watchers.service.progress?.failure(time.nowMs()) ?? null) !== null) return 'the system made no progress';
  const { faults: injected, healMs } = course.kind === 'listed' ? course : faults.listed();
  const isOver = (fault: FaultRecord): boolean =>
    rowOf(fault).ends !== undefined ||
    // The final restart of a list is still to come.
    (course.kind === 'listed' && course.comparedAtMs !== undefined && fault.atMs > time.nowMs()) ||
    (fault.untilMs ?? Infinity) <= time.nowMs() ||
    healMs.some((atMs) => atMs >= fault.atMs);
  return injected.every(isOver) ? null : 'a fault lasted until the end of the run';
}

/** The nodes that have to agree: the honest members that can still start. None if too few are left to repair each other. */
async function replicaNodes(run: Run): Promise<readonly NodeId[]> {
  const { plan, cluster, faults } = run;
  const { system } = run.underTest;
  const members = await membersOf(
    run,
    cluster.nodes.filter((node) => !neededBy(system).includes(node)),
  );
  const sound = members.filter((node) => !(node in traitorsOf(plan)) && faults.target.state(node).status !== 'lost');
  const tolerated = system.budget?.progress(members.length) ?? (members.length - 1) / 2;
  return members.length - sound.length > tolerated ? [] : sound;
}

/** Healing lets servers join again. A protocol's node that has left keeps running, and gets no more entries. */
async function membersOf({ underTest: { system }, cluster, faults }: Run, nodes: readonly NodeId[]) {
  if (system.systemKind === 'servers') return nodes.filter((node) => cluster.faults.hasLeft?.(node) !== true);
  if (system.membership === undefined || !faults.target.records().some(({ kind }) => kind === 'membership'))
    return nodes;
  for (const node of nodes) {
    const response = await administered(cluster).ask?.(node, system.membership.change(null));
    const members = response?.type === 'ok' ? (response.value ?? null) : null;
    if (isList(members)) return nodes.filter((one) => members.includes(one));
  }
  return [];
}

const timeoutMsOf = ({ hooks: { replicas }, timeouts }: Run): number =>
  typeof replicas === 'object' ? replicas.timeoutMs : timeouts.grace.settling * timeouts.replicasMs;

/** The time from the last operation to the end of the run. */
const idleMs = ({ time, history }: Run): number => Math.max(0, time.nowMs() - (history.at(-1)?.time ?? Infinity) / 1e6);

const isKnownStall = ({ plan: { course } }: Run, subclass: string): boolean =>
  drawnPart({ course }).knownStalls?.includes(withSubclass(claim, subclass)) === true;

/** What is left of the time for recovery. After it, a disagreement of a known class is probably that failure again. */
function shortWaitMs(run: Run): number {
  const leftMs = run.timeouts.failoverMs - idleMs(run);
  return Math.max(shortWaitMinMs, leftMs) + run.watchers.service.backoffMs(run.time.nowMs());
}

async function untilAgreed(
  run: Run,
  nodes: readonly NodeId[],
  sources: readonly ReplicaSource[],
  timeoutMs: number,
  { compare = replicaComparison(), classify = subclassOf } = {},
) {
  const { clock } = run.cluster;
  const { system } = run.underTest;
  const hasExpired = startTimeout(clock, timeoutMs);
  const shortDeadline = clock.now() + shortWaitMs(run);
  const agreed = new Set<string>();
  /** The nodes that had another node to be compared with. */
  const compared = new Set<NodeId>();
  const withData = new Set<NodeId>();
  const isOmitted = (node: NodeId): boolean =>
    !withData.has(node) && [...withData].some((other) => roleOf(system, other) === roleOf(system, node));
  const maxMs = run.plan.badDisk === undefined ? pauseMs.max : pauseMs.maxWithLargeValues;
  let isInvalid: boolean | undefined;
  const whyShortWait = (subclass: string): string | null => {
    if (isKnownStall(run, subclass)) return 'earlier runs have failed in this way';
    isInvalid ??= hasFatalHistory(run, run.history);
    return isInvalid ? 'the history was already invalid' : null;
  };
  const isRunInvalid = invalidityCheck(run, claim);
  for (let delayMs = pauseMs.first; ; delayMs = Math.min(2 * delayMs, maxMs)) {
    const isLast = hasExpired() || run.abort.signal.aborted;
    const { replicas, errors, silent } = await readRound(run, nodes, sources, agreed);
    // A position in the log does not make up for a missing digest.
    for (const { node, applied } of replicas)
      if (applied === undefined || system.replicaDigest === undefined) withData.add(node);
    const disagreements = compare(replicas);
    const differing = new Set(disagreements.map(({ group }) => group));
    for (const [group, members] of Map.groupBy(replicas, (replica) => replica.group)) {
      if (members.length > 1) for (const { node } of members) compared.add(node);
      if (errors.length === 0 && !differing.has(group)) agreed.add(group);
    }
    const problems = [...disagreements.map(({ problem }) => problem), ...errors];
    const subclass = classify(replicas, disagreements);
    const isOverdue = problems.length > 0 && !isLast && clock.now() >= shortDeadline;
    const shortenedBy = isOverdue ? whyShortWait(subclass) : null;
    // A listed plan repeats a comparison before the last operation, and would not give up at the same moment.
    const isGivenUp = problems.length > 0 && !isLast && run.end.isComplete && isRunInvalid();
    if (problems.length === 0 || isLast || shortenedBy !== null || isGivenUp) {
      const stuckNodes = [...new Set([...disagreements.flatMap(({ lagging = [] }) => lagging), ...silent])];
      const lag = disagreements.find(({ lagging }) => lagging !== undefined);
      return {
        problems,
        lag: lag?.problem,
        subject: { nodes: silent, ...disagreements[0]?.subject, ...lag?.subject },
        subclass,
        shortenedBy,
        isGivenUp,
        stuckNodes,
        compared,
        omitted: nodes.filter(isOmitted),
      };
    }
    await clock.sleep(delayMs);
  }
}

async function readRound(
  run: Run,
  nodes: readonly NodeId[],
  sources: readonly ReplicaSource[],
  agreed: ReadonlySet<string>,
) {
  const errors: string[] = [];
  const silent: NodeId[] = [];
  const readAt = async (node: NodeId): Promise<readonly Replica[]> => {
    try {
      return (await Promise.all(sources.map((read) => read(node, agreed)))).flat();
    } catch (thrown) {
      if (!(thrown instanceof NoAnswer)) throw thrown;
      if (mayStop(run, node)) return [];
      errors.push(`a replica can't be read: ${thrown.message}`);
      silent.push(node);
      return [];
    }
  };
  return { replicas: (await Promise.all(nodes.map(readAt))).flat(), errors, silent };
}

/** The nodes with a bad disk that are not ready. It asks them, which a replay would not, so call it only after the last operation. */
export async function stoppedNodes(run: Run): Promise<readonly NodeId[]> {
  const stopped: NodeId[] = [];
  for (const node of machinesOf(run.plan))
    if (mayStop(run, node) && (await run.cluster.faults.hasStopped?.(node)) === true) stopped.push(node);
  return stopped;
}
