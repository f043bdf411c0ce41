/** The faults and the clock offset that a node had at one moment. */

import { fieldsOf, listOf } from '../../src/core/json.ts';
import { baseName, idleFate } from '../../src/history/nemesis-record.ts';
import { clockChanges, describeClock } from '../run/clocks.ts';
import { faultAction, type FaultInterval } from '../run/fault-intervals.ts';
import { nodeList } from './step-text.ts';
import type { ClusterEvent } from './events.ts';

/** Exits, restarts and takeovers have rows of their own. */
const describedElsewhere = ['clock', 'kill', 'power', 'takeover', 'adversary'];

function describeLinks(active: readonly FaultInterval[], node: string): readonly string[] {
  const edges = active
    .filter(({ cut }) => cut !== undefined)
    .flatMap(({ done }) =>
      listOf(fieldsOf(done)['clogged'] ?? fieldsOf(done)['edges']).map((edge) => listOf(edge).map(String)),
    );
  const outgoing = new Set(edges.flatMap(([from, to = '']) => (from === node ? [to] : [])));
  const incoming = new Set(edges.flatMap(([from = '', to]) => (to === node ? [from] : [])));
  const clauses = [
    ['was cut off from', [...outgoing].filter((peer) => incoming.has(peer))],
    ['could not send to', [...outgoing].filter((peer) => !incoming.has(peer))],
    ['could not hear from', [...incoming].filter((peer) => !outgoing.has(peer))],
  ] as const;
  return clauses.filter(([, peers]) => peers.length > 0).map(([verb, peers]) => `${node} ${verb} ${nodeList(peers)}`);
}

/** `n2’s clock was 1 h ahead; n2 was cut off from n1`. Empty if no fault affected the node. */
function describeConditions(faults: readonly FaultInterval[], node: string, ns: number): string {
  const active = faults.filter(
    (fault) =>
      fault.fromNs <= ns &&
      (ns < fault.toNs || !fault.ended) &&
      idleFate(fault) === undefined &&
      fault.effect !== 'absent',
  );
  const others = active.filter(
    ({ kind, cut, nodes }) => cut === undefined && nodes.includes(node) && !describedElsewhere.includes(baseName(kind)),
  );
  // How a fault moves between nodes, which follows a comma, makes no difference to one node.
  const actions = new Set(others.map((fault) => faultAction(fault).replace(/, .*/, '')));
  return [
    ...describeClock(
      active.flatMap((fault) => clockChanges({ ...fault, toNs: Infinity })),
      node,
      ns,
    ),
    ...describeLinks(active, node),
    ...(others.length === 0 ? [] : [`faults at ${node}: ${[...actions].join(', ')}`]),
  ].join('; ');
}

/** For events in order of time: the conditions of each one's node, or nothing if they were the same at its last event. */
export function conditionChanges(faults: readonly FaultInterval[]): (event: ClusterEvent) => string {
  const stated = new Map<string, string>();
  // A node that takes a step is not paused, although a fault may pause it again and again.
  const besidesPauses = faults.filter(({ kind }) => baseName(kind) !== 'pause');
  const statedNs = new Map<string, number>();
  return ({ at, ns, kind }) => {
    if (at === undefined) return '';
    const [before = '', now] = [
      stated.get(at.node),
      describeConditions(kind === 'step' ? besidesPauses : faults, at.node, at.ns),
    ];
    // An operation's row is at its response, so earlier rows may have described a later moment than its request.
    if (at.ns < (statedNs.get(at.node) ?? -Infinity)) return '';
    statedNs.set(at.node, at.ns);
    stated.set(at.node, now);
    if (now === before) return '';
    return `${at.ns < ns ? `When ${at.node} received it` : 'At that time'}: ${now || `${at.node}’s faults had ended`}.`;
  };
}
