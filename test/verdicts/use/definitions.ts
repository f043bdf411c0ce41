/** Writes and runs definitions of store.mjs. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { neverChecked } from '../../../checkers/checks.ts';
import { describeSkipped } from '../../../reports/format/checks.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { runTest } from '../../../src/runner/run-test.ts';

const parts = new URL('./parts.mjs', import.meta.url).href;
const names =
  'ask, base, cell, defineSystem, defineWorkload, delay, impossible, mix, read, Refused, registerClient, repeat, sleep, stepWith, storeWith, update, withFinalRead';
let modules = 0;

/** `fields` is the source of fields that replace those of `base`. Clew records the settings by name, so each has its own. */
export function writeStore(folder: string, fields = ''): string {
  const name = `store-${++modules}`;
  const path = join(folder, `${name}.mjs`);
  const source = `export const system = defineSystem({ ...base, name: '${name}', ${fields} });`;
  writeFileSync(path, `import { ${names} } from '${parts}';\n${source}\n`);
  return path;
}

/** A short simulated test. `lines` are those about checks that did not run. */
export async function testStore(folder: string, fields: string, options: Partial<TestOptions> = {}) {
  const short = { cluster: 'sim', seed: 1, faults: ['none'], timeLimitS: 2, storeDirectory: folder } as const;
  const { runs, valid, exitCode } = await runTest({ system: writeStore(folder, fields), ...short, ...options });
  const checks = runs.flatMap((run) => run.checks ?? []);
  return { reason: runs[0]?.reason, valid, exitCode, runs, checks, lines: describeSkipped(neverChecked(checks)) };
}
