/**
 * Faults of the whole cluster that last throughout a scenario. On fast links and disks, a crash or a cut almost never
 * meets a message or a write that is under way.
 */

import type { Release } from '../fault.ts';
import { divergeClocks } from './clocks.ts';
import type { ScenarioContext } from './context.ts';
import { stallSyncs } from './stalled-syncs.ts';
import { slowDisks, startSampled } from './steps.ts';

export interface Condition {
  /** For `Injector.allows`. */
  readonly needs: string;
  /** That a scenario has it. */
  readonly probability: number;
  readonly begin: (context: ScenarioContext) => Promise<readonly Release[]>;
}

const skewsMs = [300, 3000, 600_000] as const;
const duplicated = { duplicate: 0.2 };

const packets = (
  effect: string,
  probability: number,
  ...amounts: readonly Readonly<Record<string, number>>[]
): Condition => ({
  needs: `packet.${effect}`,
  probability,
  begin: async ({ faults, random }) => [
    await faults.start('packet', { shape: `${effect}-all`, ...random.pick(amounts) }),
  ],
});

export const conditions = {
  slowLinks: packets('delay', 0.5, { delayMs: 1, jitterMs: 10 }, { delayMs: 5, jitterMs: 40 }),
  lossyLinks: packets('loss', 0.35, { loss: 0.03 }, { loss: 0.1 }, { loss: 0.2 }),
  duplicates: packets('duplicate', 0.5, duplicated),
  reordering: packets('reorder', 0.4, { reorder: 0.05 }, { reorder: 0.2 }),
  slowDisks: {
    needs: 'slowSync',
    probability: 0.5,
    begin: async (context) => [await slowDisks(context, context.view.nodes, () => context.random.pick([3, 15, 50]))],
  },
  stalledSyncs: { needs: 'slowSync', probability: 0.5, begin: (context) => Promise.resolve([stallSyncs(context)]) },
  /** The order of timestamps then differs from that of events. */
  skewedClocks: {
    needs: 'clock.jump',
    probability: 0.5,
    async begin({ faults, random, view }) {
      const shuffled = random.shuffle(view.nodes);
      const spared = random.pick([1, Math.ceil(shuffled.length / 2)]);
      const nodes = shuffled.slice(Math.min(spared, shuffled.length - 1));
      const offsetMs = random.pick([-1, 1]) * random.pick(skewsMs);
      return [await faults.start('clock', { shape: 'jump', nodes: nodes.toSorted(), offsetMs })];
    },
  },
} satisfies Record<string, Condition>;

/** An administrator keeps moving data, so that the scenario's faults interrupt some of the moves. */
async function moveData({ faults, random }: ScenarioContext): Promise<readonly Release[]> {
  const move = faults.transient.find(({ kind }) => kind.name === 'move');
  return move?.shapes.includes('many') === true ? [await faults.start('move', move.draw(random, 'many'))] : [];
}

/** The conditions of the scenarios with which a run begins. Slow or lossy links would leave time for fewer of those. */
export const firstConditions = {
  slowDisks: { ...conditions.slowDisks, probability: 1 },
  divergingClocks: { needs: 'clock.jump', probability: 1, begin: divergeClocks },
  movingData: { needs: 'move', probability: 1, begin: moveData },
  duplicates: {
    ...conditions.duplicates,
    probability: 1,
    begin: async (context) => [await startSampled(context, 'packet', { shape: 'duplicate-all', ...duplicated })],
  },
} satisfies Record<string, Condition>;
