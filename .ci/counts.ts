/**
 * Prints "<passed> <failed> <skipped>" of a Vitest JSON report, and what failed or was skipped to the standard error.
 * An unexpected skip counts as a failure. Arguments: the report, and the exit code of the run.
 */

import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { JsonTestResults } from 'vitest/node';
import { skipsFile, whyExpected, type Skip } from './expected-skips.ts';

const print = (line: string): void => void process.stderr.write(`${line}\n`);

const [file = '', code = ''] = process.argv.slice(2);
const { testResults, numPassedTests, numFailedTests } = JSON.parse(readFileSync(file, 'utf8')) as JsonTestResults;

const skips = JSON.parse(readFileSync(skipsFile(file), 'utf8')) as readonly Skip[];
// A job may have run as another user than this script.
const isRoot = process.getuid?.() === 0 && process.env['CLEW_TESTED_AS'] !== 'user';
const byReason = Map.groupBy(skips, (skip) => whyExpected(skip, isRoot));
const unexpected = byReason.get(null) ?? [];
for (const [why, { length }] of byReason) if (why !== null) print(`skipped ${length}: ${why}`);
for (const skip of unexpected)
  print(`FAILED: ${skip.file}: ${skip.name}\nskipped, and not listed in .ci/expected-skips.ts: ${skip.reason}`);

// A file that could not even be loaded has no tests that could fail.
const brokenFiles = testResults.filter(
  (suite) => suite.status === 'failed' && suite.assertionResults.every((test) => test.status !== 'failed'),
);
const failed = numFailedTests + brokenFiles.length;
// Nothing ran, or something outside the tests failed (an unhandled error, a timeout).
const silent = failed === 0 && (code !== '0' || numPassedTests === 0) ? 1 : 0;

for (const { name, message, assertionResults } of testResults) {
  const where = relative('.', name);
  for (const { status, fullName, failureMessages } of assertionResults) {
    if (status === 'failed') print(`FAILED: ${where}: ${fullName}\n${(failureMessages ?? []).join('\n')}`);
  }
  if (brokenFiles.some((suite) => suite.name === name)) print(`FAILED: ${where}\n${message}`);
}
if (silent === 1) print(`FAILED: ${file}: ${numPassedTests} tests passed, and the exit code was ${code}`);

process.stdout.write(`${numPassedTests} ${failed + silent + unexpected.length} ${skips.length - unexpected.length}\n`);
