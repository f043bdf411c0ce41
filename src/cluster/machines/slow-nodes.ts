/** Waits for a protocol's host that is slow, but alive. Its container may be starved where this process is not. */

import type { Clock } from '../clock.ts';
import type { HostMachine } from './platform.ts';

type WatchedMachine = Pick<HostMachine, 'runs' | 'cpuMs'>;

/** A host that is stuck in a loop also uses CPU time. A healthy one needs far less to start or to respond. */
const cpuBudgetMs = 5000;
const longestWaitMs = 180_000;
const retries = 4;
const retryMs = 200;
/** A busy engine reports the exit of a container seconds late. */
const exitLagMs = 8000;

/** Returns a function to call at each timeout. It resolves to whether the host has computed since the last call. */
export function watchProgress(clock: Clock, machine: WatchedMachine): () => Promise<boolean> {
  const fromMs = clock.now();
  let firstCpuMs: number | undefined;
  let lastCpuMs = 0;
  return async () => {
    const cpuMs = machine.runs() ? await machine.cpuMs?.() : undefined;
    if (cpuMs === undefined || cpuMs <= lastCpuMs) return false;
    firstCpuMs ??= cpuMs;
    lastCpuMs = cpuMs;
    return cpuMs - firstCpuMs < cpuBudgetMs && clock.now() - fromMs < longestWaitMs;
  };
}

/**
 * Repeats a request for some seconds, and then for as long as its host makes progress. A failing disk, a crash or
 * another fault may have hit the node, which its status shows only a moment later, so `request` has to check that first.
 */
export async function withRetries(
  clock: Clock,
  machine: WatchedMachine | null,
  request: () => Promise<void>,
): Promise<void> {
  const makesProgress = machine && watchProgress(clock, machine);
  const untilMs = clock.now() + exitLagMs;
  for (let attempt = 0; ; attempt++) {
    try {
      await request();
      return;
    } catch (thrown) {
      if (attempt >= retries && clock.now() >= untilMs && (await makesProgress?.()) !== true) throw thrown;
      await clock.sleep(retryMs);
    }
  }
}
