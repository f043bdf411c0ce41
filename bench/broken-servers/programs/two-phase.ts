/**
 * The last node coordinates transactions on lists, one at a time, and the others are shards. It logs each decision,
 * and a periodic recovery repeats the commits that a shard has missed.
 * The bug: transactions go on before that recovery, and don't see what was committed.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { openLog } from './files.ts';
import { call, configuration, oneAtATime, Refusal, serve } from './http.ts';

type Step = readonly ['r', string, readonly number[] | null] | readonly ['append', string, number];
type Lists = Record<string, number[]>;

interface Transaction {
  readonly id: number;
  readonly steps: readonly Step[];
}

const { hasBug, directory, index, hosts } = configuration();
const shards = hosts.slice(0, -1);
const recoveryEveryMs = 1000;

function runShard(): void {
  const log = openLog<Transaction>(`${directory}/log`);
  const lists: Lists = {};
  const committed = new Set<number>();

  function apply({ id, steps }: Transaction): void {
    committed.add(id);
    for (const [f, key, value] of steps) {
      if (f === 'append') (lists[key] ??= []).push(value);
    }
  }

  for (const transaction of log.recovered) apply(transaction);
  serve({
    // The coordinator's log has the updates, so a shard votes by responding.
    prepare: ({ steps }: Transaction) => Object.fromEntries(steps.map(([, key]) => [key, lists[key] ?? []])),
    commit(transaction: Transaction) {
      if (committed.has(transaction.id)) return;
      log.append(transaction);
      apply(transaction);
    },
  });
}

/** Sends each shard its steps. */
function askShards<Result>(path: string, { id, steps }: Transaction): Promise<Result[]> {
  const calls = shards.flatMap((host, shard) => {
    const own = steps.filter(([, key]) => crc32(key) % shards.length === shard);
    return own.length === 0 ? [] : [call<Result>(host, path, { id, steps: own })];
  });
  return Promise.all(calls);
}

async function runCoordinator(): Promise<void> {
  const log = openLog<Transaction | { finished: number }>(`${directory}/log`);
  const inTurn = oneAtATime();
  const unfinished = new Map<number, Transaction>();
  let lastId = 0;
  for (const entry of log.recovered) {
    if ('finished' in entry) {
      unfinished.delete(entry.finished);
    } else {
      unfinished.set(entry.id, entry);
      lastId = entry.id;
    }
  }

  async function finish(transaction: Transaction): Promise<void> {
    await askShards('commit', transaction);
    log.append({ finished: transaction.id });
    unfinished.delete(transaction.id);
  }

  async function recover(): Promise<void> {
    for (const transaction of unfinished.values()) await finish(transaction);
  }

  async function execute(steps: readonly Step[]): Promise<Step[]> {
    if (!hasBug && unfinished.size > 0) throw new Refusal('recovering');
    const transaction = { id: ++lastId, steps };
    const votes = await askShards<Lists>('prepare', transaction).catch(() => {
      throw new Refusal('aborted');
    });
    const lists = new Map(votes.flatMap((vote) => Object.entries(vote)));
    const results = steps.map((step): Step => {
      const list = lists.get(step[1]) ?? [];
      if (step[0] === 'r') return ['r', step[1], [...list]];
      list.push(step[2]);
      return step;
    });
    if (steps.some(([f]) => f === 'append')) {
      log.append(transaction);
      unfinished.set(transaction.id, transaction);
      // The transaction is decided, so the client gets a success in any case.
      await finish(transaction).catch(() => undefined);
    }
    return results;
  }

  serve({ txn: ({ steps }: Transaction) => inTurn(() => execute(steps)) });
  for (;;) {
    await inTurn(recover).catch(() => undefined);
    await sleep(recoveryEveryMs);
  }
}

if (index < shards.length) runShard();
else void runCoordinator();
