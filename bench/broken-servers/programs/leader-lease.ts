/**
 * The first node stores registers and grants a lease. The front that holds the lease leads, and has a copy for reads.
 * The bug: a read does not confirm the lease. A deposed leader serves its copy until its next periodic check fails.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from './files.ts';
import { call, configuration, oneAtATime, Refusal, serve } from './http.ts';

interface Write {
  readonly term: number;
  readonly key: string;
  readonly value: number;
}

interface Grant {
  readonly term: number;
  readonly registers: Record<string, number>;
}

const { hasBug, directory, index, hosts } = configuration();
const leaseMs = 600;
const checkEveryMs = 300;

function runStore(): void {
  const log = openLog<Write | { term: number }>(`${directory}/log`);
  const registers: Record<string, number> = {};
  let currentTerm = 0;
  let expiry = performance.now() + leaseMs;
  for (const entry of log.recovered) {
    currentTerm = entry.term;
    if ('key' in entry) registers[entry.key] = entry.value;
  }

  function renew({ term }: { term: number }): void {
    if (term !== currentTerm) throw new Refusal('deposed');
    expiry = performance.now() + leaseMs;
  }

  function acquire(): Grant {
    if (performance.now() < expiry) throw new Refusal('another front leads');
    log.append({ term: ++currentTerm });
    renew({ term: currentTerm });
    return { term: currentTerm, registers };
  }

  function write(entry: Write): void {
    renew(entry);
    log.append(entry);
    registers[entry.key] = entry.value;
  }

  serve({ acquire, renew, write });
}

async function runFront(): Promise<void> {
  const [store = ''] = hosts;
  const inTurn = oneAtATime();
  let grant: Grant | null = null;

  function currentGrant(): Grant {
    if (grant === null) throw new Refusal('not the leader');
    return grant;
  }

  /** Steps down after any error, since the copy may then lack a write. */
  async function callAsLeader(path: string, body: object = {}): Promise<void> {
    const { term } = currentGrant();
    try {
      await call(store, path, { ...body, term }, checkEveryMs);
    } catch (error) {
      grant = null;
      throw error;
    }
  }

  async function read({ key }: { key: string }): Promise<number | undefined> {
    if (!hasBug) await callAsLeader('renew');
    return currentGrant().registers[key];
  }

  async function write({ key, value }: { key: string; value: number }): Promise<void> {
    await callAsLeader('write', { key, value });
    currentGrant().registers[key] = value;
  }

  async function checkLease(): Promise<void> {
    if (grant === null) grant = await call<Grant>(store, 'acquire', {}, checkEveryMs);
    else await callAsLeader('renew');
  }

  serve({
    read: (body: Write) => inTurn(() => read(body)),
    write: (body: Write) => inTurn(() => write(body)),
    status: () => (grant === null ? { role: 'follower' } : { role: 'leader', term: grant.term }),
  });
  for (;;) {
    await inTurn(checkLease).catch(() => undefined);
    await sleep(checkEveryMs);
  }
}

if (index === 0) runStore();
else void runFront();
