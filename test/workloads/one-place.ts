/** A store of lists in one node: transactions happen at once, or in mutants on a snapshot that is some milliseconds old. */

import type { Env, Json, Protocol, Request, RequestId, System } from '../../src/definitions/protocol.ts';

type Micro = readonly ['append' | 'r', string, Json];

/** How old snapshots are, and whether of two transactions that write a key at a time one is refused. */
interface Mode {
  readonly delayMs: number;
  readonly refuses: boolean;
}

function store(env: Env<Json>, { delayMs, refuses }: Mode): Protocol<Json> {
  const keeper = [env.self, ...env.peers].sort()[0] ?? env.self;
  const lists = new Map<string, readonly Json[]>();
  const open = new Map<string, () => void>();
  let timers = 0;

  const transact = (id: RequestId, micros: readonly Micro[]): void => {
    const snapshot = new Map(lists);
    const own = new Map<string, readonly Json[]>();
    const done = micros.map(([f, key, value]): Json => {
      if (f === 'append') {
        own.set(key, [...(own.get(key) ?? []), value]);
        return [f, key, value];
      }
      return [f, key, [...(snapshot.get(key) ?? []), ...(own.get(key) ?? [])]];
    });
    const commit = (): void => {
      if (refuses && [...own.keys()].some((key) => lists.get(key) !== snapshot.get(key))) {
        env.reply(id, { type: 'fail', error: 'conflict' });
        return;
      }
      for (const [key, elements] of own) lists.set(key, [...(lists.get(key) ?? []), ...elements]);
      env.reply(id, { type: 'ok', value: done });
    };
    if (delayMs === 0) commit();
    else {
      const name = `commit ${timers++}`;
      open.set(name, commit);
      env.setTimer(name, delayMs);
    }
  };

  return {
    start: () => undefined,
    onRequest(id, { f, value = null }: Request) {
      if (env.self !== keeper) env.reply(id, { type: 'redirect', leader: keeper });
      else if (f === 'txn') transact(id, value as unknown as readonly Micro[]);
      else env.reply(id, { type: 'fail', error: `unknown operation "${f}"` });
    },
    onTimer: (name) => open.get(name)?.(),
    onMessage: () => undefined,
    onSynced: () => undefined,
  };
}

const mutant = (name: string, broken: string, mode: Mode): System['mutants'][number] => ({
  name,
  broken,
  source: 'made up for this test',
  faults: [],
  killedBy: 'isolation',
  create: (env) => store(env, mode),
});

export const system: System = {
  name: 'one-place',
  description: 'lists kept by one node',
  workloads: ['txn-list-append'],
  survives: [],
  create: (env) => store(env, { delayMs: 0, refuses: true }),
  mutants: [
    mutant('write-skew', 'snapshots are old, though no update is lost', { delayMs: 20, refuses: true }),
    mutant('lost-update', 'snapshots are old, and nobody looks for conflicts', { delayMs: 20, refuses: false }),
  ],
};
