/** The guarantee `oneHolder`. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { AdapterContext, Adapters } from '../../../workloads/libraries/adapters.ts';
import { ignore, reports } from './common.ts';
import { call, countsForMs, leaseMs, names, overlapLimitMs, report, rivals, whyWrong } from './supplied.ts';
import type { NodeContext, NodeMethods, Report } from './supplied.ts';

declare function start(context: NodeContext & Pick<AdapterContext, 'leaseMs'>): Promise<Adapters['lock']>;

export async function startLibrary(context: NodeContext): Promise<Partial<NodeMethods>> {
  const adapter = await start({ ...context, leaseMs });
  return { work: () => work(adapter, context.name) };
}

const reportEveryMs = 100;

/** Takes the lock, and keeps reporting that it holds it, for as long as the library says so. */
function work(adapter: Adapters['lock'], name: string): Promise<unknown> {
  const id = crypto.randomUUID();
  const countsUntilMs = Date.now() + countsForMs;
  return adapter.hold(async (isHeld) => {
    for (let heldMs = 0; heldMs < 2.5 * leaseMs && isHeld(); heldMs += reportEveryMs) {
      if (Date.now() < countsUntilMs) report({ name, id, atMs: Date.now() });
      await sleep(reportEveryMs);
    }
  });
}

export function hold(name: string): void {
  call(name, 'work').catch(ignore);
}

export function holdAtOnce(): void {
  for (let i = 0; i < rivals; i++) names.forEach(hold);
}

/** For how long one holder has reported between the first and the last report of another. */
function overlapMs(holder: Report[], other: Report[]): number {
  const times = other.map(({ atMs }) => atMs);
  const between = holder.filter(({ atMs }) => atMs > Math.min(...times) && atMs < Math.max(...times));
  return holder === other ? 0 : between.length * reportEveryMs;
}

export async function findViolation(): Promise<string | null> {
  await sleep(5 * leaseMs);
  const holders = [...Map.groupBy(reports, ({ id }) => id).values()];
  const overlaps = holders.flatMap((holder) => holders.map((other) => overlapMs(holder, other)));
  const longestMs = Math.max(0, ...overlaps);
  return longestMs < overlapLimitMs ? null : `two held the lock for ${longestMs} ms, and ${whyWrong}`;
}
