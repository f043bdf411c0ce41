/** What jobs and messages share: each one that the library has acknowledged must arrive. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { AdapterContext } from '../../../workloads/libraries/adapters.ts';
import { ignore } from './common.ts';
import { call, report, withinS, type NodeContext, type NodeMethods } from './supplied.ts';

declare function start(context: NodeContext & Pick<AdapterContext, 'done'>): Promise<Partial<NodeMethods>>;

export function startLibrary(context: NodeContext): Promise<Partial<NodeMethods>> {
  return start({ ...context, done: async (id) => report({ name: context.name, id, atMs: Date.now() }) });
}

const acknowledged: string[] = [];

export function send(name: string, method: 'add' | 'publish'): void {
  const id = crypto.randomUUID();
  call(name, method, id).then(() => acknowledged.push(id), ignore);
}

/** Waits at least 3 s, since acknowledgements may still be on their way. */
export async function allArrive(hasArrived: (id: string) => boolean): Promise<boolean> {
  for (let waitedS = 0; waitedS < withinS; waitedS++) {
    if (waitedS >= 3 && acknowledged.every(hasArrived)) break;
    await sleep(1000);
  }
  return acknowledged.every(hasArrived);
}
