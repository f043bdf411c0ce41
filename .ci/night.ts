/** `node .ci/night.ts NUMBER` prints what that night tests, as outputs for nightly.yml. */

import { systems } from '../systems/index.ts';

const systemsPerNight = 3;
export const groups = ['published', 'slow', 'services', 'linux', 'clusters', 'products'] as const;

export function planNight(night: number) {
  // A system without mutants, such as the canary, is there to test Clew itself.
  const all = systems.filter(({ mutants }) => mutants.length > 0);
  const turns = Array.from({ length: systemsPerNight }, (_, i) => night * systemsPerNight + i);
  return {
    group: groups[night % groups.length],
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
  process.stdout.write(`group=${String(plan.group)}\nsystems=${JSON.stringify(plan.systems)}\n`);
}
