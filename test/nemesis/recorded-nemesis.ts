/** A nemesis whose operations a test can read. */

import type { FaultKind, NemesisTarget, ScheduledFault } from '../../nemesis/fault.ts';
import { Nemesis, type Healed, type Injected, type NemesisOptions } from '../../nemesis/nemesis.ts';
import type { Json } from '../../src/core/json.ts';

export interface Completion {
  readonly type: 'info';
  readonly value: Json;
  readonly error?: string;
}

export function recordedNemesis(
  target: NemesisTarget,
  kinds: readonly FaultKind[],
  schedule: readonly ScheduledFault[] = [],
  options: Partial<NemesisOptions> = {},
) {
  const startMs = target.clock.now();
  const nowMs = () => target.clock.now() - startMs;
  const invocations: { readonly atMs: number; readonly f: string; readonly value: Json }[] = [];
  const completions: Completion[] = [];
  const nemesis = new Nemesis({
    target: { records: () => [], ...target },
    kinds,
    measures: true,
    nowMs,
    signal: new AbortController().signal,
    record(f, invoked) {
      invocations.push({ atMs: nowMs(), f, value: invoked });
      return (value, error) => completions.push({ type: 'info', value, ...(error !== undefined && { error }) });
    },
    ...options,
  });
  const injected = new Map<number | undefined, Injected>();
  return {
    nemesis,
    invocations,
    completions,
    /** For `playSchedule`. */
    timing: { nowMs, pause: (ms: number) => target.clock.sleep(Math.max(0, ms)).then(() => true), untilMs: Infinity },
    heal: async () => (await nemesis.heal()) as Healed,
    /** Starts or stops a fault of the schedule, or heals. Resolves to the completion that was recorded. */
    async invoke({ f, value }: { readonly f: string; readonly value: { readonly id: number } | null }) {
      const fault = schedule.find(({ id }) => id === value?.id);
      if (fault === undefined) await nemesis.heal();
      else if (f.startsWith('start')) injected.set(fault.id, await nemesis.inject(fault));
      else await injected.get(fault.id)?.end();
      return completions.at(-1) as Completion;
    },
  };
}
