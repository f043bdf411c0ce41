/** The primitive faults that trials and scenarios inject. They hit a node at once, without asking it for anything first. */

import { passedInRun } from '../../../checkers/checks.ts';
import type { Release } from '../../../nemesis/fault.ts';
import type { PrimitiveFault } from '../../../nemesis/nemesis.ts';
import type { Trouble } from '../../../nemesis/target/primitive-faults.ts';
import { begin } from '../../../nemesis/target/records.ts';
import type { HeldStep } from '../../cluster/faults.ts';
import type { HeldSite, OpenSiteHold } from '../../cluster/sites.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Run } from './run.ts';

export interface OpenHold<Place> {
  readonly end: Release;
  /** Where it has stopped a program; null until it has. */
  readonly held: () => Place | null;
}

export interface PrimitiveFaults {
  /** Several primitive faults have to be of one kind, and are one fault of the history. */
  readonly inject: (...primitives: readonly Trouble[]) => Promise<Release>;
  /** How many faults other than holds there have been. */
  readonly injected: () => number;
  readonly restarts: () => number;
  /** Holds the next call at this step. */
  readonly hold: (step: number) => Promise<OpenHold<HeldStep>>;
  /** The history gets it from `heldSitesWatch`, and the listed plan with the place that it has chosen. */
  readonly holdAtSite: (open: OpenSiteHold) => Promise<OpenHold<HeldSite>>;
}

/** The pause after a fault begins or ends, so that a replay has it before the next call. */
const afterFaultMs = 1;

export function primitiveFaults(run: Run, sleep: (ms: number) => Promise<unknown>): PrimitiveFaults {
  const { target, nemesis } = run.faults;
  let injected = 0;
  const withPauses = async (end: () => Promise<unknown>): Promise<Release> => {
    let isOver = false;
    await sleep(afterFaultMs);
    return async () => {
      if (isOver) return;
      isOver = true;
      await end();
      await sleep(afterFaultMs);
    };
  };
  const start = async (fault: PrimitiveFault): Promise<Release> => withPauses((await nemesis.inject(fault)).end);
  return {
    async inject(...primitives) {
      injected++;
      for (const primitive of primitives) if (primitive.kind === 'power') await notePowerCut(run, primitive.node);
      return start({ primitives });
    },
    injected: () => injected,
    restarts: () => target.records().filter(({ kind }) => kind === 'kill' || kind === 'power').length,
    async hold(step) {
      const primitive = { kind: 'hold', step } as const;
      let held = (): HeldStep | null => null;
      const end = await start({
        primitives: [primitive],
        async begin() {
          const holding = await target.hold(primitive);
          held = () => holding.held?.() ?? null;
          return holding.release;
        },
        evidence() {
          const reached = held();
          return reached === null
            ? { effect: 'unknown', detail: 'the call did not reach that step' }
            : { effect: 'observed', detail: `held before ${reached.before}` };
        },
      });
      return { end, held };
    },
    async holdAtSite(open) {
      const primitive = { kind: 'hold', ...open };
      // It gets its node and its site when a program reaches one.
      const end = await withPauses(await begin(primitive as unknown as Trouble, target));
      return { end, held: () => run.cluster.faults.sites?.heldBy(primitive) ?? null };
    },
  };
}

async function notePowerCut({ faults: { target, effects } }: Run, node: NodeId): Promise<void> {
  const why = (await target.whyDiskUnused?.(node)) ?? null;
  if (why === null) effects.set('power', passedInRun);
  else if (!effects.has('power'))
    effects.set('power', { status: 'not-checked', reason: `${node} ${why}, so it was only a kill` });
}
