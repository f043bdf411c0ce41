/** The global invariants of sagas and their services, checked after every event. */

import type { Invariant, ViolationReport } from '../../../src/definitions/protocol.ts';
import { ofPart, type Parts } from '../../parts/nest.ts';
import { sameOrder } from '../../parts/same-order.ts';
import { sameState } from '../../parts/same-state.ts';
import { services } from './orchestrator.ts';
import type { Change, ServiceState } from './service.ts';

/**
 * The steps of a saga that are done and not compensated always form a prefix: T1 … Tj, and then Cj … C1 (Garcia-Molina
 * and Salem, section 2). A later step may depend on an earlier one.
 */
const inOrder: Invariant<Parts> = {
  name: 'in-order',
  promise: 'steps are done in their order, and undone from the last one (Garcia-Molina and Salem 1987, section 2)',
  otherwise: 'a step is compensated while a later one depends on it, such as the payment for a booking that is kept',
  watch(nodes) {
    const done = new Map<string, Set<string>>();
    /** The number of changes already checked, for each incarnation of a service. */
    const seen = new WeakMap<ServiceState, number>();
    const change = ({ call, amount }: Change): ViolationReport | null => {
      const [saga = '', step = ''] = call.split('/');
      const steps = done.get(saga) ?? new Set();
      done.set(saga, steps);
      if (amount > 0) steps.add(step);
      else steps.delete(step);
      const missing = Array.from(steps, (_, at) => String(at)).find((at) => !steps.has(at));
      return missing === undefined
        ? null
        : {
            reason: `of saga ${saga}, step ${[...steps].join(' and ')} is done, and step ${missing} is not`,
            topics: [`saga ${saga}`],
          };
    };
    return {
      onEvent(id) {
        for (const service of services) {
          const state = nodes.node(id)?.part(service) as ServiceState | null | undefined;
          if (!state) continue;
          const from = seen.get(state) ?? 0;
          if (from === state.changes) continue;
          seen.set(state, state.changes);
          for (const latest of state.latest.slice(from - state.changes)) {
            const broken = change(latest);
            if (broken !== null) return broken;
          }
        }
        return null;
      },
    };
  },
};

export const invariants: readonly Invariant<Parts>[] = [
  ofPart('orchestrator', sameOrder),
  ofPart('orchestrator', sameState),
  inOrder,
];
