import { expect, test } from 'vitest';
import { cpuSecondsOf, parseStat } from '../../bench/lib/process-tree.ts';

test('a process is charged for its threads and for the children that it has waited for', () => {
  const stat = '41 (a) b) S 7 41 41 0 -1 0 1 2 3 4 100 20 300 40 20 0 11';
  expect(parseStat(stat)).toEqual({ pid: 41, cpuSeconds: 4.6 });
});

test('the CPU time of a command includes a child that it never waits for', async () => {
  // The child computes for a fixed CPU time, whatever the load, and ends only after its parent.
  const child = `
    while (process.cpuUsage().user + process.cpuUsage().system < 600_000);
    console.log('computed');
    process.stdin.resume();`;
  const parent = `
    require('node:child_process')
      .spawn(process.execPath, ['-e', ${JSON.stringify(child)}])
      .stdout.once('data', () => setTimeout(process.exit, 1000));`;

  const cpuSeconds = await cpuSecondsOf(process.execPath, ['-e', parent], process.cwd());

  expect(cpuSeconds).toBeGreaterThan(0.55);
  // More would mean that a process or a sample has counted twice.
  expect(cpuSeconds).toBeLessThan(1.15);
}, 30_000);
