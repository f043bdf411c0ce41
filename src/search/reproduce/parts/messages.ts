/** The guarantee `eachMessageArrives`, together with delivery.ts. */

import { reports } from './common.ts';
import { allArrive, send } from './delivery.ts';
import { names, withinS } from './supplied.ts';

export function publish(name: string): void {
  send(name, 'publish');
}

export async function findViolation(): Promise<string | null> {
  const isAt = (name: string, id: string): boolean => reports.some((event) => event.name === name && event.id === id);
  const isAtEachNode = (id: string): boolean => names.every((name) => isAt(name, id));
  return (await allArrive(isAtEachNode)) ? null : `acknowledged, and not at each node in ${withinS} s`;
}
