/** Observes the replication of a cluster during a run: for the fault scenarios, for the claims, and for coverage. */

import type { NemesisTarget } from '../../../../nemesis/fault.ts';
import { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { Fields } from '../../../core/json.ts';
import { isLeading } from '../../../core/roles.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Coverage } from '../../../store/coverage.ts';
import { DeclaredOutages } from '../../../../nemesis/scenarios/declared-outages.ts';
import { isRead } from '../../../workloads/declared.ts';
import { isAmong } from '../../../workloads/reads.ts';
import type { RunSetup } from '../run-setup.ts';
import type { Watcher } from '../watcher.ts';
import { coverageWatch, snapshotProbe } from './coverage.ts';
import { DigestWatch } from './digests.ts';
import { termsWatch } from './terms.ts';
import { familyOf } from '../../../definitions/families.ts';
import { scenarioGroups, type NodeGroup } from '../../../definitions/groups.ts';

/** A node has reported that it leads. */
export interface Election {
  readonly atMs: number;
  readonly node: NodeId;
}

interface ViewedGroup extends NodeGroup {
  readonly view: ClusterView;
}

export interface ReplicationWatch extends Watcher {
  /** The roles and the state of the nodes with clients. */
  readonly view: ClusterView;
  /** The groups of nodes on which scenarios are played. The first is that of `view`. */
  readonly groups: readonly [ViewedGroup, ...ViewedGroup[]];
  /** `view`, and one for each group without clients. Each node is in one of these. */
  readonly tiers: readonly ClusterView[];
  /** The nodes that the user's own faults have taken out. */
  readonly outages: DeclaredOutages;
  readonly elections: readonly Election[];
  /** Compares the digests in the statuses. */
  readonly digests: DigestWatch;
  /** A server's last status. */
  readonly probesOf: (node: NodeId) => Fields;
  /** Whether some status lists the members of the cluster. */
  readonly reportsMembers: () => boolean;
  /** The claims on terms and commits that have been violated so far. */
  readonly brokenTermClaims: TermsWatch['brokenClaims'];
  readonly termVerdicts: TermsWatch['verdicts'];
  /** How many numbers `logStatus` has found in the logs. */
  readonly loggedCounters: TermsWatch['logged'];
  /** Null for a single node, and for the runs of a campaign that have timed faults, unless servers report their status. */
  readonly coverage: () => Coverage | null;
}

type TermsWatch = ReturnType<typeof termsWatch>;

export function replicationWatch(
  run: RunSetup & { readonly faults: { readonly target: NemesisTarget } },
): ReplicationWatch {
  const { plan, cluster, supports, rules, scenarios } = run;
  const { system, workload, faults } = run.underTest;
  const { updates } = workload;
  const outages = new DeclaredOutages(run.faults.target, faults);
  /** In a workload that only reads, reads have to show that the system serves. */
  let onlyReads = true;
  const isUpdate = (operation: Operation): boolean => {
    if (updates !== undefined) return isAmong(updates, operation);
    const changesNothing = isRead(workload, operation);
    onlyReads &&= changesNothing;
    return onlyReads || !changesNothing;
  };
  const withView = (group: NodeGroup) => ({ ...group, view: new ClusterView(group.nodes, outages, isUpdate) });
  const [first, ...others] = scenarioGroups(system, plan);
  const groups = [withView(first), ...others.map(withView)] as const;
  const [{ view }] = groups;
  const backends = groups.filter(({ hasClients }) => !hasClients).map((group) => group.view);
  const tiers = [view, ...backends];
  const nodes = tiers.flatMap((tier) => tier.nodes);
  const terms = termsWatch(system, ...tiers.map((tier) => tier.nodes));
  // A campaign of servers has few runs, so its summary would deny what happened in those that don't count.
  const alwaysCounts = supports.runPrograms && supports.readStatus && plan.course.kind === 'drawn';
  const isCovered = nodes.length > 1 && (alwaysCounts || rules.requiresCoverage || scenarios?.load === 'steady');
  const reportsSnapshots = system.systemKind === 'protocol' && system.coverage?.includes(snapshotProbe) === true;
  const coverage =
    isCovered && supports.observeService ? coverageWatch(tiers, reportsSnapshots, familyOf(system)) : null;
  const probes = new Map<NodeId, Fields>();
  const elections: Election[] = [];
  const digests = new DigestWatch(system);
  const needsView =
    coverage !== null || rules.checks.includes('majority-progress') || scenarios !== null || rules.requiresCoverage;
  /** The exits of the cluster's shutdown are no faults. */
  let isOver = false;
  return {
    view,
    groups,
    tiers,
    elections,
    digests,
    probesOf: (node) => probes.get(node) ?? {},
    reportsMembers: () => [...probes.values()].some((status) => 'members' in status),
    onNodeEvent(event, atMs) {
      // As a text, `members` comes from Clew's own changes of membership, and not from the server.
      const isStatus = event.kind === 'probe' && !(event.name === 'members' && typeof event.detail === 'string');
      if (supports.runPrograms && isStatus)
        probes.set(event.node, { ...probes.get(event.node), [event.name]: event.detail ?? null });
      if (isOver) return;
      if (event.kind === 'probe' && event.name === 'role' && isLeading(event.detail) && plan.nodes.includes(event.node))
        elections.push({ atMs, node: event.node });
      terms.onNodeEvent(event, atMs);
      if (needsView) for (const group of groups) group.view.onNodeEvent(event);
      coverage?.onNodeEvent(event, atMs);
    },
    outages,
    onOperation(operation) {
      if (operation.process === 'nemesis') outages.onNemesis(operation);
      if (!needsView) return;
      const seen = supports.observeService ? operation : { ...operation, node: '' };
      const [update = null] = groups.map((group) => group.view.onOperation(seen));
      coverage?.onOperation(operation, update);
    },
    onStatus(node, status, atMs) {
      // A node with a bad disk may have wrong data, as long as it does not serve it.
      if (cluster.faults.mayStop?.(node) !== true) digests.onStatus(node, status, atMs);
    },
    stop: () => void (isOver = true),
    brokenTermClaims: terms.brokenClaims,
    termVerdicts: terms.verdicts,
    loggedCounters: terms.logged,
    coverage: () => coverage?.coverage() ?? null,
  };
}
