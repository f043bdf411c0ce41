/** Runs a cell of the table as a default test in the simulator. It stores nothing, since a report costs more than the run. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkId, neverChecked } from '../../checkers/checks.ts';
import { clusterOf } from '../../src/runner/build/create-cluster.ts';
import { missingChecksVerdict } from '../../src/runner/check/run-checks.ts';
import { executePlan } from '../../src/runner/execute/execute-plan.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import type { Variant } from '../servers/switches/definition.ts';
import type { Cell } from './cells.ts';
import type { RunHooks } from '../../src/runner/execute/run-events.ts';

const definition = new URL('../servers/switches/definition.ts', import.meta.url).href;
let modules = 0;

/** Returns the path of a new module in `folder`. `changes` is the source of fields that replace those of `base`. */
export function writeDefinition(folder: string, variant: Variant, changes = ''): string {
  const path = join(folder, `switches-${++modules}.mjs`);
  const lines = [
    `import { definitionOf } from '${definition}';`,
    `const base = definitionOf(${JSON.stringify(variant)});`,
    `export const system = { ...base, ${changes} };`,
  ];
  writeFileSync(path, lines.join('\n'));
  return path;
}

type RunOptions = Partial<TestOptions> & { readonly hooks?: RunHooks; readonly avoid?: readonly string[] };

export async function runDefinition(system: string, { hooks, avoid, ...options }: RunOptions) {
  const { underTest, about, ...test } = (await prepareTest({ system, cluster: 'sim', seed: 1, ...options })).next(0);
  const plan = { ...test.plan, ...(avoid && { avoid }) };
  const outcome = await executePlan(
    plan,
    underTest,
    await clusterOf(plan, underTest, { runId: 'cell', directory: null }),
    hooks,
  );
  const checks = [...outcome.checks, ...(about.omittedFaults ?? [])];
  const [failure] = outcome.failures;
  const doubt = outcome.unknown ?? missingChecksVerdict(checks)?.reason;
  return {
    verdict: failure === undefined ? (doubt === undefined ? 'valid' : 'unknown') : 'invalid',
    reason: failure?.reason ?? doubt ?? '',
    // The client has the methods of all workloads, and each definition lists only one of those.
    notChecked: neverChecked(checks.filter(({ kind }) => (kind as string) !== 'method')).map(checkId),
    outcome,
  };
}

/**
 * A broken cell has to be invalid with two of the three seeds, or name its limit. A correct one has to be valid with the
 * first, and one that omits its field must not be invalid.
 */
export async function runCell(folder: string, cell: Cell, options: RunOptions = {}) {
  const { bug, limit, isOmitted = false } = cell;
  const system = writeDefinition(folder, cell);
  const runs: Awaited<ReturnType<typeof runDefinition>>[] = [];
  const run = async () => {
    const seed = (options.seed ?? 1) + runs.length;
    const result = await runDefinition(system, { ...options, seed, settings: { bug }, failFast: bug !== 'none' });
    runs.push(result);
    return result;
  };
  const { verdict, notChecked } = await run();
  if (bug === 'none') return { isRight: verdict === 'valid', runs };
  if (isOmitted) return { isRight: verdict !== 'invalid', runs };
  if (limit !== undefined) return { isRight: notChecked.includes(limit), runs };
  const found = (): number => runs.filter((one) => one.verdict === 'invalid').length;
  await run();
  if (found() === 1) await run();
  return { isRight: found() === 2, runs };
}
