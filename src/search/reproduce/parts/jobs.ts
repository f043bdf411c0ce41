/** The guarantee `eachJobRuns`, together with delivery.ts. */

import { reports } from './common.ts';
import { allArrive, send } from './delivery.ts';
import { withinS } from './supplied.ts';

export function addJob(name: string): void {
  send(name, 'add');
}

export async function findViolation(): Promise<string | null> {
  const hasRun = (id: string): boolean => reports.some((event) => event.id === id);
  return (await allArrive(hasRun)) ? null : `acknowledged, and not run in ${withinS} s`;
}
