/** `clew/system`: a protocol that names its family, explains its decisions, and labels what its nodes store. */

import type { Idiom, System } from 'clew/system';
import { system as keeper } from '../system.ts';

export const system: System = {
  ...keeper,
  name: 'explained',
  family: 'coordinator',
  maxClockSkewMs: 500,
  idiom: {
    ...(keeper.idiom as Idiom),
    holdings: {
      place: 'key',
      labels: { decided: 'synced', undecided: 'written' },
      legend: 'A filled cell is a synced key.',
      look: () => ({ from: 0, places: new Map() }),
    },
  },
  create(env, settings) {
    const node = keeper.create(env, settings);
    return {
      ...node,
      onRequest(id, request) {
        env.probe('phases', ['commit']);
        env.explain?.(request.key ?? '', `takes a ${request.f}`);
        node.onRequest(id, request);
      },
    };
  },
};
