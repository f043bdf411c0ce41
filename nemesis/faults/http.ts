/**
 * The `http` fault: an external HTTP service responds late, with an error, or not at all. The request may still have
 * been executed.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { HttpTrouble } from '../../src/cluster/faults.ts';
import { count } from '../../src/history/format.ts';
import type { FaultKind, FaultPlan } from '../fault.ts';
import { planNode, planNumber, unknownShape } from '../fault-plan.ts';

/**
 * `lost`: the request takes effect, but the response is lost. `silent`: the request has no effect and gets no response.
 */
const shapes = ['slow', 'errors', 'silent', 'lost'] as const;

const delaysMs = [100, 500, 1000, 3000, 10_000] as const;
const statuses = [429, 500, 502, 503] as const;

/** The fault for a system with these external services. */
export const http = (services: readonly NodeId[]): FaultKind => ({
  name: 'http',
  description: 'makes external HTTP services respond late, with errors, or not at all',
  colour: '#3f7cac',
  needs: [],
  coveredBy: ['partition', 'packet'],
  shapes: (nodes) => (nodes.some((node) => services.includes(node)) ? shapes : []),
  draw(random, nodes, shape) {
    const node = random.pick(nodes.filter((one) => services.includes(one)));
    if (shape === 'slow') return { shape, node, ms: random.pick(delaysMs) };
    return shape === 'errors' ? { shape, node, status: random.pick(statuses) } : { shape, node };
  },
  async apply(plan, target) {
    const node = planNode(plan, 'node', target.nodes);
    const { release, effectCount } = await target.hold({ kind: 'http', node, trouble: httpFaultOf(plan) });
    return {
      done: { ...plan, nodes: [node] },
      async observe() {
        const requests = (await effectCount?.()) ?? 0;
        if (requests === 0) return { effect: 'unknown', detail: `${node} got no requests` };
        return { effect: 'observed', detail: `the fault affected ${count(requests, 'request')} to ${node}` };
      },
      async undo() {
        await release();
        return undefined;
      },
    };
  },
});

function httpFaultOf(plan: FaultPlan): HttpTrouble {
  switch (plan.shape as (typeof shapes)[number]) {
    case 'slow':
      return { kind: 'slow', ms: planNumber(plan, 'ms') };
    case 'errors':
      return { kind: 'error', status: planNumber(plan, 'status') };
    case 'silent':
      return { kind: 'silent' };
    case 'lost':
      return { kind: 'lost' };
    default:
      throw unknownShape('http', plan, shapes);
  }
}
