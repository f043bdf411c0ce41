/** `node .ci/night.ts NUMBER` prints what that night tests, as outputs for nightly.yml. */

import { globSync } from 'node:fs';
import { packageRoot } from '../src/core/package.ts';
import { systems } from '../systems/index.ts';

const systemsPerNight = 3;
/** The arguments of `clew fuzz` for programs that should have no bug. */
export const examples = [
  ...globSync(['examples/services/*.clew.ts', 'examples/go/*/*.clew.ts'], { cwd: packageRoot })
    .toSorted()
    .map((path) => `./${path} --set fixed=true`),
  'etcd',
];

export function planNight(night: number) {
  // A system without mutants, such as the canary, is there to test Clew itself.
  const all = systems.filter(({ mutants }) => mutants.length > 0);
  const turns = Array.from({ length: systemsPerNight }, (_, i) => night * systemsPerNight + i);
  return {
    example: examples[night % examples.length],
    // Each time that a system's turn comes, it gets its next workload.
    systems: turns.map((turn) => {
      const { name, workloads = [] } = all[turn % all.length] ?? {};
      return { name, workload: workloads[Math.floor(turn / all.length) % workloads.length] };
    }),
  };
}

if (import.meta.main) {
  const night = process.argv[2] ?? '';
  if (!/^\d+$/.test(night)) throw new Error('usage: node .ci/night.ts NUMBER');
  const plan = planNight(Number(night));
  process.stdout.write(`example=${String(plan.example)}\nsystems=${JSON.stringify(plan.systems)}\n`);
}
