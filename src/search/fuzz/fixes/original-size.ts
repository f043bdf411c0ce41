/** Variations of a shrunk schedule on all the nodes of its scenario. Half a fix may suffice where a node has no peers. */

import type { FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { random } from '../../../core/random.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import { plainReads } from '../../../workloads/reads.ts';
import { isOwnCall } from '../../../workloads/service/calls.ts';
import { calledNodes, calling, momentsOf, withSchedule, type ListedPlan } from '../../shrink/edits.ts';

/**
 * - `spared`: no kill or power cut hits the added nodes.
 * - `alike`: each of them goes down together with one of the schedule's nodes.
 * - `taking-over`: the same, and the node that went down last stays down, so the others serve without its data.
 */
export const addedNodeRoles = ['taking-over', 'alike', 'spared'] as const;

/** Long enough for the last call. */
const staysDownMs = 5000;

const isOutage = (fault: FaultRecord) => fault.kind === 'kill' || fault.kind === 'power';

/** `nodes` has those of the plan, and more. Calls and faults keep their places in their lists. */
export function onAllNodes(
  plan: ListedPlan,
  nodes: readonly NodeId[],
  role: (typeof addedNodeRoles)[number],
  { workload }: SystemUnderTest,
): ListedPlan {
  const prng = random(plan.seed, 'original size');
  const added = nodes.filter((node) => !plan.nodes.includes(node));
  const followers = Map.groupBy(added, () => prng.pick(plan.nodes));
  const groupOf = (node: NodeId): readonly NodeId[] => [node, ...(followers.get(node) ?? [])];
  const outages = plan.course.faults.filter(isOutage).filter(({ node }) => role !== 'spared' && followers.has(node));
  const lasting = role === 'taking-over' ? outages.toSorted((a, b) => a.atMs - b.atMs).at(-1) : undefined;
  const faults = plan.course.faults.map((fault): FaultRecord => {
    if (fault === lasting) return { ...fault, untilMs: (momentsOf(plan).at(-1) ?? 0) + staysDownMs };
    if (fault.kind !== 'partition') return fault;
    // Otherwise the added nodes would bridge it.
    const edges = fault.edges.flatMap(([from, to]) =>
      groupOf(from).flatMap((a) => groupOf(to).map((b) => [a, b] as const)),
    );
    return { ...fault, edges };
  });
  const copies = outages.flatMap((fault) => (followers.get(fault.node) ?? []).map((node) => ({ ...fault, node })));

  const called = [...calledNodes(plan)];
  const { isRead } = workload.reads ?? plainReads;
  const byThread = Map.groupBy(plan.course.operations, ({ thread }) => thread);
  const firstNewThread = nodes.length * Math.ceil(plan.concurrency / nodes.length);
  const operations = plan.course.operations.map((call, index) => {
    const home = called[index] ?? '';
    // A session may be valid only at its own node. So a call moves only if it needs none, and a read gets a new client.
    const hasSession = !isOwnCall(call.value) && byThread.get(call.thread)?.length !== 1;
    if ((hasSession && !isRead(call)) || call.atMs <= (lasting?.atMs ?? -1)) return call;
    const node = prng.pick(groupOf(home).filter((one) => one !== lasting?.node));
    called[index] = node;
    return hasSession && node !== home ? { ...call, thread: firstNewThread + nodes.indexOf(node) } : call;
  });
  const concurrency = operations.reduce((most, { thread }) => Math.max(most, thread + 1), plan.concurrency);
  const larger = { ...plan, nodes, concurrency };
  return calling(withSchedule(larger, { operations, faults: [...faults, ...copies] }), called);
}
