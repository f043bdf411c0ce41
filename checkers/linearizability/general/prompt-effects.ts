/**
 * Looks for a linearization in which each operation of unknown outcome takes effect soon or never, as most do in real
 * systems. The full search keeps all such operations available forever. When it is stuck, it tries their sequences at the
 * furthest position, and may never get back to the one operation that took effect much earlier, such as a push at the
 * bottom of a stack. Here they expire, so backtracking stays cheap. Finding nothing proves nothing.
 */

import { NEVER } from '../../../src/history/columns.ts';
import type { Part } from '../part.ts';
import { explorer, type Explorer } from './explorer.ts';
import type { Setting } from './setting.ts';
import { timelineOf } from './timeline.ts';

export interface PromptSearch {
  /** Returns the explorer that has reached the end of the part, if there is one. */
  advance(pause: () => boolean): Explorer | 'exhausted' | 'paused';
  work(): number;
  bytes(): number;
}

/** For each attempt: how many more operations may be invoked after a timeout, before the operation expires. */
const delays = [0, 8, 32, 128, 512];

export function promptSearch<State>(setting: Setting<State>, part: Part): PromptSearch {
  const { classes, transitions, tries } = setting;
  const pending = setting.timeline.pending.members;
  let attempt = 0;
  let current: Explorer | null = null;
  let workBefore = 0;
  return {
    advance(pause) {
      for (; attempt < delays.length; attempt++) {
        if (current === null) {
          const returned = withExpiry(part, pending, delays[attempt] as number);
          const timeline = timelineOf({ ...part, returned }, classes, new Int32Array(0), tries);
          current = explorer({ ...setting, timeline }, { position: timeline.returns.length, accepts: () => true });
          workBefore += part.count;
          if (current.enter(0, transitions.initial, 0, 0, 0) === 'goal') return current;
        }
        const answer = current.advance(pause);
        if (answer !== 'exhausted') return answer === 'goal' ? current : answer;
        workBefore += current.work();
        current = null;
      }
      return 'exhausted';
    },
    work: () => workBefore + (current?.work() ?? 0),
    bytes: () => (current === null ? 0 : current.bytes() + setting.timeline.bytes()),
  };
}

/** `part.returned`, with a last position for each pending operation. */
function withExpiry({ count, row, invoked, returned, columns }: Part, pending: Int32Array, delay: number): Int32Array {
  const result = returned.slice();
  const end = (invoked[count - 1] as number) + 1;
  for (const place of pending) {
    const timeout = columns.completed[row[place] as number] as number;
    let last = place;
    while (timeout !== NEVER && last + 1 < count && (invoked[last + 1] as number) < timeout) last++;
    const next = last + 1 + delay;
    result[place] = next < count ? Math.max(invoked[place] as number, (invoked[next] as number) - 1) : end;
  }
  return result;
}
