/** Histories of Jepsen's and elle-cli's own tests with the verdicts that they expect. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { dataKinds, type DataKindName } from '../../../src/workloads/index.ts';
import type { DataVerdict } from '../../../checkers/data/data-checker.ts';
import { ofData } from '../../../src/cli/check/of-data.ts';
import { ask } from '../../../src/cli/check/ask.ts';
import { corpusTest } from '../../corpus.ts';

interface Entry {
  readonly file: string;
  readonly checker: string;
  readonly expect: { readonly valid: boolean; readonly total?: number; readonly anomalies?: readonly string[] };
}

corpusTest('transactions', 'the checkers agree with the verdicts that these histories come with', async (folder) => {
  const entries = JSON.parse(readFileSync(join(folder, 'manifest.json'), 'utf8')) as readonly Entry[];
  const known = entries.filter(({ checker }) => Object.hasOwn(dataKinds, checker));
  expect(known.length).toBeGreaterThan(8);
  for (const { file, checker, expect: expected } of known) {
    const options = expected.total === undefined ? {} : { total: expected.total };
    const question = ofData({ read: {}, checker: checker as DataKindName, options });
    const { answer } = await ask(join(folder, file), question);
    const verdict = answer.verdict as DataVerdict;
    expect([file, verdict.valid]).toEqual([file, expected.valid]);
    if (expected.anomalies !== undefined) expect(Object.keys(verdict.violations)).toEqual(expected.anomalies);
  }
});
