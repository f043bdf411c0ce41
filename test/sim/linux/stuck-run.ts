/** Runs `clew test` on a program of `stuck-cluster.ts`. */

import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { readRun } from '../../../src/store/read.ts';
import { clew } from '../../cli/clew.ts';

/** Writes the definition into a new folder below `parent`, and returns its path. */
export function stuckDefinition(parent: string, command: readonly string[]): string {
  const system = join(mkdtempSync(join(parent, 'system-')), 'stuck.clew.mjs');
  const cluster = pathToFileURL(join(import.meta.dirname, 'stuck-cluster.ts')).href;
  writeFileSync(
    system,
    `import { stuckCluster } from '${cluster}';
    export const system = stuckCluster(${JSON.stringify(command)});`,
  );
  return system;
}

export async function stuckRun(parent: string, command: readonly string[]) {
  const [system, store] = [stuckDefinition(parent, command), join(parent, 'store')];
  const options = '--cluster sim --faults none --time-limit 1s --rate 20 --seed 1 --verbose --store'.split(' ');
  const { stdout } = await clew(['test', system, ...options, store]);
  const run = await readRun(join(store, 'latest'));
  const file = (name: string): string => readFileSync(join(run.directory, name), 'utf8');
  /** The same plan as a campaign runs it, without stacks. */
  const unobserved = async () => {
    const plan = planFrom(JSON.parse(file('schedule.json')), 'the schedule');
    return simulate(plan, await systemUnderTestOf(plan));
  };
  return { stdout, run, file, unobserved };
}
