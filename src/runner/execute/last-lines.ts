/** Keeps what the nodes printed last, which tells one way of being stuck from another. */

import type { NodeId } from '../../../systems/protocol.ts';

export interface LoggedLine {
  readonly node: NodeId;
  readonly text: string;
  /** How long before the end it was printed. */
  readonly ageMs: number;
}

const linesMax = 300;

export function lastLinesWatch() {
  let lines: { readonly node: NodeId; readonly text: string; readonly atMs: number }[] = [];
  let endMs: number | null = null;
  return {
    add(node: NodeId, text: string, atMs: number): void {
      if (endMs === null && lines.push({ node, text, atMs }) >= 2 * linesMax) lines = lines.slice(-linesMax);
    },
    /** Only the first call counts. */
    end: (atMs: number): void => void (endMs ??= atMs),
    lines: (): readonly LoggedLine[] =>
      lines.slice(-linesMax).map(({ node, text, atMs }) => ({ node, text, ageMs: (endMs ?? atMs) - atMs })),
  };
}
