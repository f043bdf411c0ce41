/** Keeps what the nodes printed last, which tells one way of being stuck from another. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { RunSetup } from './run-setup.ts';
import type { ServiceWatch } from './service/watch.ts';
import type { Watcher } from './watcher.ts';

export interface LoggedLine {
  readonly node: NodeId;
  readonly text: string;
  /** How long before the end it was printed. */
  readonly ageMs: number;
}

export interface LastLinesWatch extends Watcher {
  readonly lines: () => readonly LoggedLine[];
}

const linesMax = 300;

export function lastLinesWatch({ cluster, time }: RunSetup, { progress }: ServiceWatch): LastLinesWatch {
  let lines: { readonly node: NodeId; readonly text: string; readonly atMs: number }[] = [];
  let endMs: number | null = null;
  // A stall may end with the healing that follows its phase, so later lines say nothing about it.
  const stalledMs = (): number => progress?.unservedAtMs() ?? Infinity;
  return {
    lines: () => lines.slice(-linesMax).map(({ node, text, atMs }) => ({ node, text, ageMs: (endMs ?? atMs) - atMs })),
    onNodeEvent({ kind, node, name: text }, atMs) {
      if (kind !== 'log') return;
      if (atMs > stalledMs()) endMs ??= stalledMs();
      if (endMs === null && lines.push({ node, text, atMs }) >= 2 * linesMax) lines = lines.slice(-linesMax);
    },
    stopsAt: 'comparison',
    stop() {
      endMs ??= Math.min(cluster.clock.now() - time.startMs(), stalledMs());
    },
  };
}
