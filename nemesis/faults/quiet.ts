/**
 * The `quiet` fault: clients invoke nothing for a while, so the system is idle. Unused resources then expire, are
 * closed or go to sleep.
 */

import type { FaultKind } from '../fault.ts';
import { durationText } from '../effects/measure.ts';

export const quiet: FaultKind = {
  name: 'quiet',
  description: 'stops all clients for a while, so that the system is idle',
  colour: '#7d8c99',
  needs: [],
  coveredBy: ['pause'],
  isForCampaigns: true,
  opensRuns: true,
  shapes: () => ['all'],
  draw: (_random, _nodes, shape) => ({ shape }),
  async apply(_plan, target) {
    const since = target.clock.now();
    const { release } = await target.hold({ kind: 'quiet' });
    return {
      done: {},
      observe: () =>
        Promise.resolve({
          effect: 'observed',
          detail: `clients were idle for ${durationText(target.clock.now() - since)}`,
        }),
      async undo() {
        await release();
        return undefined;
      },
    };
  },
};
