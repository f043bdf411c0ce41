/** Sagas as a system under test. */

import type { ActivitiesIdiom, Settings, System } from '../../../src/definitions/protocol.ts';
import { orderNamed } from '../../order/protocols.ts';
import { idiomOfParts, type Nested } from '../../parts/nest.ts';
import { invariants } from './invariants.ts';
import { mutants } from './mutants.ts';
import { services } from './orchestrator.ts';
import { back, creating, possibleOrders } from './saga.ts';

const activities: ActivitiesIdiom = {
  title: 'Steps and compensations',
  legend:
    'The bars of a saga are in one row. Each is a step that it waits for: green on the way forward, amber on the way back.',
  states: Object.fromEntries([
    ...services.map((service) => [service, 'green'] as const),
    ...services.map((service) => [`${service}${back}`, 'amber'] as const),
  ]),
};

const under = ({ order = 'raft' }: Settings): System<Nested> => ({
  name: 'saga',
  family: 'coordinator',
  description: 'long transaction whose steps commit one by one, and are compensated if a later one fails',
  promise: 'eventually all steps are done or all are compensated; available while the services and a majority are up',
  paper: 'Garcia-Molina and Salem, Sagas (1987)',
  workloads: ['sagas'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  // Each service is on one node.
  budget: { progress: () => 0, damage: () => 0 },
  // Its term is the round of a ballot, which two leaders may share.
  ...(order === 'multi-paxos' && { claims: ['monotonic-terms'] }),
  idiom: {
    ...idiomOfParts('orchestrator', { orchestrator: orderNamed(order, possibleOrders).system.idiom ?? {} }),
    activities,
  },
  invariants,
  coverage: services.flatMap((service) => [`${service}/busy`, `${service}/overtaken`]),
  testSettings: { snapshotEvery: 40 },
  variations: {
    order: ['raft', 'raft', 'multi-paxos'],
    snapshotEvery: [20, 500],
    giveUpMs: [100, 1000],
    stock: [5, 20],
  },
  create: creating(),
  mutants,
  under,
});

export const system = under({});
