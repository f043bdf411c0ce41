// @module-tag long

import { expect, it } from 'vitest';
import type { Evidence } from '../../../nemesis/fault.ts';
import { answer } from '../../../nemesis/faults/answer.ts';
import { faultKinds } from '../../../nemesis/index.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import { capabilities } from '../../../src/sim/capabilities.ts';
import { random } from '../../../src/core/random.ts';
import { nodes, withStore } from './store/with-store.ts';

it.each([...faultKinds, answer])(
  'every shape of $name has a measured effect on services, and is fully undone',
  async (kind) => {
    const effects = await withStore(async (cluster) => {
      const found: Record<string, Evidence['effect']> = {};
      for (const shape of kind.shapes(nodes, capabilities)) {
        const drawn = kind.draw(random(1), nodes, shape);
        // The store sends little.
        const plan = 'bandwidthKbps' in drawn ? { ...drawn, bandwidthKbps: 8 } : drawn;
        const target = nemesisTarget(cluster.faults);
        const fault = await kind.apply(plan, target);
        await cluster.clock.sleep(500);
        const observed = await fault.observe();
        found[shape] = ((await fault.undo()) ?? observed).effect;
        const { silent, errors } = await target.clear(5000);
        expect({ shape, silent, errors }).toEqual({ shape, silent: [], errors: [] });
        await cluster.clock.sleep(2000);
        for (const node of nodes) {
          const write = cluster.connect(node).request({ f: 'write', key: node, value: 1 }, 3000);
          expect([shape, await write]).toMatchObject([shape, { type: 'ok' }]);
        }
      }
      return found;
    });
    expect(new Set(Object.values(effects)), JSON.stringify(effects)).toEqual(new Set(['observed']));
  },
);
