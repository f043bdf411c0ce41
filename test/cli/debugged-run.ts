/** Stores a short run of `id-cluster.ts` for the tests of `clew debug`. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { executeAndStore } from '../../src/runner/store/execute-and-store.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import type { RunPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';

/** Writes the definition into the new folder `project`, and returns its path. */
export function defineIdCluster(project: string, ...command: readonly string[]): string {
  const definition = pathToFileURL(join(import.meta.dirname, '../sim/linux/id-cluster.ts')).href;
  const module = join(project, 'system.clew.ts');
  mkdirSync(project, { recursive: true });
  writeFileSync(
    module,
    `import { idCluster } from '${definition}';\nexport const system = idCluster(...${JSON.stringify(command)});\n`,
  );
  return module;
}

/** Both nodes get a request every 100 ms, from 100 ms to 1.2 s. So n1 returns 11, 21 and so on, and n2 12, 22. */
export const requestsPlan = (system: string, faults: readonly object[] = [], seed = 1): RunPlan => {
  const operations = Array.from({ length: 24 }, (_, i) => ({
    atMs: 100 * (1 + Math.floor(i / 2)),
    thread: i % 4,
    f: 'generate',
    key: 'k0',
    value: null,
  }));
  const cluster = { system, mutant: null, workload: 'unique-ids', nodes: ['n1', 'n2'], concurrency: 4, settings: {} };
  const course = { kind: 'listed', operations, faults, healMs: [] };
  const format = { format: 'clew-schedule', version: 4, clew: '0.5.0' };
  return planFrom({ ...format, ...cluster, seed, simulator: {}, progress: null, course }, 'the plan');
};

/** Returns the arguments that name the run, and the last line of a `debug` that has not changed it. */
export async function storeRun(plan: RunPlan, directory: string) {
  const { hash, broke } = await executeAndStore(plan, await systemUnderTestOf(plan), { directory }, silentObserver);
  if (broke !== null) throw new Error('the run broke', { cause: broke });
  return { run: [directory, '--system', plan.system], same: `the same run, event by event: hash ${hash}` };
}
