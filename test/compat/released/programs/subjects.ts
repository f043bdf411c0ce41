/** `clew/system`: the protocol of system.ts, with an invariant that fails and states its subject in fields. */

import type { Invariant, Json, System, ViolationReport } from 'clew/system';
import { system as keeper } from './system.ts';

const answersLittle: Invariant<{ answered: number }, ViolationReport> = {
  name: 'answers-little',
  promise: 'No node answers three requests.',
  watch: (cluster) => ({
    onEvent: (node) => (cluster.node(node)?.answered === 3 ? { reason: 'a third answer', slots: [3], values: [3] } : null),
  }),
};

export const system: System<Json, ViolationReport> = { ...keeper, invariants: [answersLittle] };
