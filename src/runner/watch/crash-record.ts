/** Turns the event of a crash into the record that a verdict has. */

import type { Crash } from '../../../checkers/crashes.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { wordsOf } from '../../cluster/node-log.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';

export function crashOf(event: NodeEvent, atMs: number): Crash {
  const { node, name, output, subclass, isStarting, unavailable, subject } = event;
  const program = output && { problem: name, output };
  return {
    node,
    atMs,
    message: wordsOf(event),
    ...omitUndefined({ program, subclass, isStarting, unavailable, subject }),
  };
}
