import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { skipsFile, whyExpected } from '../.ci/expected-skips.ts';
import { temporaryFolder } from './temporary-folder.ts';

const report = join(temporaryFolder('skips'), 'report.json');

it('.ci/run counts a skip as a failure, unless it is listed with that reason', async () => {
  const test = { file: 'test/compat/releases.test.ts', name: 'clew test' };
  writeFileSync(report, JSON.stringify({ testResults: [], numPassedTests: 5, numFailedTests: 0 }));
  writeFileSync(
    skipsFile(report),
    JSON.stringify(['needs mariadbd', 'needs go', 'needs ip'].map((reason) => ({ ...test, reason }))),
  );
  const { stdout, stderr } = await execa(process.execPath, [
    join(import.meta.dirname, '../.ci/counts.ts'),
    report,
    '0',
  ]);
  expect(stdout).toBe('5 2 1');
  expect(stderr).toMatch(/^FAILED: .*clew test\n.*needs go$/m);
});

it('root may not skip what needs root', () => {
  const skip = { file: 'test/netns/disk-faults.test.ts', name: 'the disk of a real server > stalls', reason: '' };
  expect(whyExpected(skip, false)).toBe('loop devices need root');
  expect(whyExpected(skip, true)).toBeNull();
});
