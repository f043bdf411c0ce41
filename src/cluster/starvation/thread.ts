/**
 * A worker thread that computes for a few milliseconds again and again, and reports how long that took. Unlike the load
 * average or /proc/pressure, this works on every platform, and accounts for priorities and CPU quotas.
 */

import { parentPort } from 'node:worker_threads';

import type { CpuSample } from './samples.ts';

/** Longer than a time slice, since a scheduler gives the first one to a thread that has slept. */
const computeMs = 12;
const sleepMs = 400;
/** A later wake-up means that the process or its machine was suspended. */
const oversleepMs = 1000;
/** A single measurement depends on luck. */
const averaged = 3;

const now = (): number => performance.timeOrigin + performance.now();
const report = (sample: CpuSample): void => parentPort?.postMessage(sample);

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** The elapsed time for each millisecond of CPU time. */
function measureSlowdown(): number {
  const [startMs, startCpuMs] = [now(), cpuMs()];
  while (cpuMs() - startCpuMs < computeMs);
  return (now() - startMs) / (cpuMs() - startCpuMs);
}

const sleeper = new Int32Array(new SharedArrayBuffer(4));
let slowdowns = [measureSlowdown()];
for (let fromMs = now(); ;) {
  Atomics.wait(sleeper, 0, 0, sleepMs);
  const wasSuspended = now() - fromMs > sleepMs + oversleepMs;
  slowdowns = [...slowdowns, measureSlowdown()].slice(-averaged);
  const toMs = now();
  report({ fromMs, toMs, share: wasSuspended ? 0 : slowdowns.length / slowdowns.reduce((sum, one) => sum + one) });
  fromMs = toMs;
}
