/** Tries each operation at each server before the first fault, to learn which of them serve what. */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { What } from '../../../workloads/mix.ts';
import { operationOf } from '../../watch/service/table.ts';
import type { Run } from '../run.ts';
import {
  callAt,
  choosesCalls,
  isForeground,
  isForegroundUpdate,
  movableUpdates,
  serversOf,
  type ClientLoad,
} from '../clients/requests.ts';

/**
 * A node takes updates if it has served this many in a row. Leaders of different shards can't both serve one key, and seldom
 * serve several random ones.
 */
const updatesInRow = { ofOneKey: 3, ofAnyKeys: 5 } as const;
/** A follower may learn of the first leader later than the clients do. */
const retries = { count: 3, pauseMs: 300 } as const;

export const asksServers = (run: Run): boolean =>
  choosesCalls(run) && serversOf(run).length > 1 && run.underTest.system.everyNodeRecovers !== false;

/** Gives up at `untilMs`. What the nodes owe is then judged by the calls of the load. */
export async function learnWhoServes(run: Run, load: ClientLoad, untilMs: number): Promise<void> {
  const { time, watchers, timeouts } = run;
  const { table, standbys } = watchers.service;
  const servers = serversOf(run);
  if (!asksServers(run)) return;
  const endMs = Math.min(untilMs, time.nowMs() + 2 * timeouts.failoverMs);
  const isOver = (): boolean => time.nowMs() >= endMs || load.hasEnded();
  await run.clients.paused(async () => {
    const writers = await findWriters(run, load, isOver);
    if (writers === null) return;
    standbys.learn(writers);
    for (const node of servers) {
      const isUntried = (call: What): boolean =>
        isForeground(run, call) && table.operationAt(operationOf(call), node) === undefined;
      // A standby that lets its calls time out would delay the faults.
      while (!isOver() && ((await callAt(run, load, { node, call: isUntried }))?.type ?? 'info') !== 'info');
    }
  });
}

/** The nodes that take updates side by side. Null if the time was too short to tell. */
async function findWriters(run: Run, load: ClientLoad, isOver: () => boolean): Promise<readonly NodeId[] | null> {
  const { table } = run.watchers.service;
  const needed = movableUpdates(run).length > 0 ? updatesInRow.ofOneKey : updatesInRow.ofAnyKeys;
  const call = (drawn: What): boolean => isForegroundUpdate(run, drawn);
  const streaks = new Map(serversOf(run).map((node) => [node, 0]));
  const unresponsive = new Set<NodeId>();
  let key: string | undefined;
  for (let failedRounds = 0; ;) {
    const hadServed = table.updates.served > 0;
    for (const [node, streak] of streaks) {
      if (isOver()) return null;
      if (unresponsive.has(node)) continue;
      const completion = await callAt(run, load, { node, call, key });
      if (completion === null) return null;
      key ??= completion.key;
      streaks.set(node, table.isServed(completion) ? streak + 1 : 0);
      if (completion.type === 'info' && hadServed) unresponsive.add(node);
    }
    const serving = [...streaks].filter(([, streak]) => streak > 0);
    const isRetried = serving.length < streaks.size && failedRounds < retries.count;
    if (!isRetried && serving.every(([, streak]) => streak >= needed)) return serving.map(([node]) => node);
    if (!isRetried) continue;
    if (hadServed) failedRounds++;
    const pauseEndMs = run.time.nowMs() + retries.pauseMs;
    await load.until(() => isOver() || run.time.nowMs() >= pauseEndMs);
  }
}
