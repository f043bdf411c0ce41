/** Keeps what the progress line shows: the counts of operations, their rate, and the leader. */

import type { NodeId } from '../../../definitions/protocol.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { isLeading } from '../../../core/roles.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { LiveViolation, RunHooks, RunEvent } from '../run-events.ts';
import type { ActiveFaults } from './active-faults.ts';

const rateWindowS = 1;

export interface ProgressLine extends Watcher {
  /** Sends a tick to the observer, `timeS` seconds after the test started. */
  tick(timeS: number, waitingFor?: string, violation?: LiveViolation): void;
}

interface Observed {
  readonly hooks: RunHooks;
  readonly emit: (event: RunEvent) => void;
}

export function progressLine({ hooks, emit }: Observed, faults: ActiveFaults): ProgressLine {
  const { place = { number: 1, total: 1 } } = hooks;
  const counts = { ok: 0, fail: 0, info: 0 };
  const terms = new Map<NodeId, number>();
  const leading = new Set<NodeId>();
  let hasLeaders = false;
  const samples: { readonly timeS: number; readonly done: number }[] = [];

  const rateAt = (timeS: number): number => {
    const done = counts.ok + counts.fail + counts.info;
    samples.push({ timeS, done });
    while (samples.length > 1 && timeS - (samples[0]?.timeS ?? 0) > rateWindowS) samples.shift();
    const oldest = samples[0] ?? { timeS: 0, done: 0 };
    return timeS > oldest.timeS ? (done - oldest.done) / (timeS - oldest.timeS) : 0;
  };
  const leader = (): NodeId | null => [...leading].sort((a, b) => (terms.get(b) ?? 0) - (terms.get(a) ?? 0))[0] ?? null;
  return {
    onOperation({ process, type }) {
      if (process !== 'nemesis' && type !== 'invoke') counts[type]++;
    },
    onNodeEvent({ node, kind, name, detail }) {
      if (kind === 'exit') leading.delete(node);
      if (kind !== 'probe') return;
      if (name === 'term') terms.set(node, Number(detail));
      if (name !== 'role') return;
      if (isLeading(detail)) leading.add(node);
      else leading.delete(node);
      hasLeaders ||= isLeading(detail);
    },
    tick(timeS, waitingFor, violation) {
      emit({
        kind: 'tick',
        timeS,
        ...counts,
        rate: rateAt(timeS),
        faults: faults.kinds(),
        ...(hasLeaders && { leader: leader() }),
        ...omitUndefined({ waitingFor, violation }),
        done: place.number - 1,
        total: place.total,
      });
    },
  };
}
