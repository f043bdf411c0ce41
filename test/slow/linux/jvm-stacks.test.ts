/** The threads of a JVM that has deadlocked in the simulator. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findTool } from '../../../src/cluster/tools.ts';
import { canSimulate } from '../../sim/linux/compile.ts';
import { stuckRun } from '../../sim/linux/stuck-run.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('jvm-stacks');

it('a JVM names its deadlock although its output is redirected, and keeps its hash and verdict', async ({ skip }) => {
  skip(!canSimulate || findTool('javac') === null, 'it needs a JDK, on Linux');
  execFileSync('javac', ['-d', folder, join(import.meta.dirname, 'Deadlock.java')]);
  const java = `exec ${findTool('java')} -Xmx32m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$0" Deadlock $1 > out`;
  const { stdout, run, unobserved } = await stuckRun(folder, ['sh', '-c', java, folder]);
  expect(stdout).toMatch(/deadlock: waits for a lock that "compactor" holds\n +Deadlock\.append \(Deadlock\.java:22\)/);
  expect(stdout).toMatch(/deadlock: waits for a lock that "main" holds\n +Deadlock\.compact /);
  expect(stdout).not.toContain('Deadlock.idle');
  const { hash, verdicts } = await unobserved();
  expect(run.results).toMatchObject({ hash, checkers: verdicts });
});
