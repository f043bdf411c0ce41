/** Collects the crashes of nodes and their broken invariants. */

import type { BrokenInvariant, Crash } from '../../../checkers/crashes.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Cluster, NodeEvent } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { restartProbe } from '../../core/roles.ts';
import { crashOf } from './crash-record.ts';
import type { Watcher } from './watcher.ts';

const logLinesMax = 12;

export interface FailureWatch extends Watcher {
  readonly crashes: readonly Crash[];
  readonly broken: readonly BrokenInvariant[];
  /** By node, the number of exits that the definition's `restarts` has excused. */
  readonly restarts: Readonly<Record<NodeId, number>>;
  /** The nodes that have reported whether their invariant holds. */
  readonly checkingInvariant: ReadonlySet<NodeId>;
  /** The latest lines that the machines have printed. */
  readonly lastLogs: readonly NodeEvent[];
  /** For a node that has failed without an exit. */
  addCrash(crash: Crash): void;
}

export function failureWatch(cluster: Pick<Cluster, 'native'>): FailureWatch {
  const crashes: Crash[] = [];
  const broken: BrokenInvariant[] = [];
  const restarts: Record<NodeId, number> = {};
  const checkingInvariant = new Set<NodeId>();
  const lastLogs: NodeEvent[] = [];

  const stackOf = ({ node, at }: NodeEvent) => {
    const native = cluster.native?.();
    return omitUndefined({ subclass: native?.crashStack?.(node, at), frames: native?.crashFrames?.(node, at) });
  };
  const onProbe = ({ node, name, detail }: NodeEvent): void => {
    if (name === restartProbe) restarts[node] = (restarts[node] ?? 0) + 1;
    else if (name === 'invariant' && detail === null) checkingInvariant.delete(node);
    else if (name === 'invariant') checkingInvariant.add(node);
  };
  return {
    crashes,
    broken,
    restarts,
    checkingInvariant,
    lastLogs,
    addCrash: (crash) => void crashes.push(crash),
    onNodeEvent(event, atMs) {
      if (event.kind === 'crash') crashes.push({ ...crashOf(event, atMs), ...stackOf(event) });
      else if (event.kind === 'violation') broken.push(brokenInvariantOf(event, atMs));
      else if (event.kind === 'probe') onProbe(event);
      else if (event.kind === 'log' && lastLogs.push(event) > logLinesMax) lastLogs.shift();
    },
  };
}

function brokenInvariantOf({ name, node, detail, subclass, subject }: NodeEvent, atMs: number): BrokenInvariant {
  const message = typeof detail === 'string' ? detail : name;
  return { name, node, atMs, message, ...omitUndefined({ subclass, subject }) };
}
