/**
 * A server for every workload, which is correct unless `BUG` names one of `bugs.ts`. A node keeps its own data, passes its
 * connections on to one of the hosts in `STORES`, or with `ROLE=follower` refuses clients. Nothing is replicated.
 */

import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { has } from './bugs.ts';
import { Refusal } from './methods.ts';
import { onMessages, port, send, type Request } from './wire.ts';

const { STORES, ROLE, IS_RESTART_OF_LAST } = process.env;
/** A client that has gone must lose its place at a barrier, even if a partition hides that. */
const barrierTimeoutMs = 2000;

function forwardTo(hosts: readonly string[]): (client: Socket) => void {
  let connections = 0;
  return (client) => {
    const store = connect(port, hosts[connections++ % hosts.length]);
    for (const [from, to] of [
      [client, store],
      [store, client],
    ] as const) {
      from.setNoDelay(true).on('data', (bytes) => to.write(bytes));
      from.on('error', () => from.destroy()).on('close', () => to.destroy());
    }
  };
}

/** The store is loaded here, since a gateway must write no file. */
async function serve(): Promise<(client: Socket) => void> {
  const { isRestart } = await import('./log.ts');
  const { data, execute, releases } = await import('./store.ts');
  const barriers = new Map<string, Map<Socket, (generation: unknown) => void>>();
  const leaked: unknown[] = [];
  let requests = 0;

  async function acquire(client: Socket, key: string, request: unknown): Promise<unknown> {
    while (!client.destroyed) {
      const released = once(releases, key);
      const token = await execute(['tryAcquire', key, request]);
      if (token !== null) return token;
      await released;
    }
    return null;
  }

  const enter = (client: Socket, key: string, size: number) =>
    new Promise((leave, refuse) => {
      const waiting = new Map([...(barriers.get(key) ?? [])].filter(([other]) => !other.destroyed));
      barriers.set(key, waiting.set(client, leave));
      setTimeout(() => {
        if (barriers.get(key)?.get(client) !== leave) return;
        barriers.get(key)?.delete(client);
        refuse(new Refusal('too few clients came'));
      }, barrierTimeoutMs);
      if (waiting.size < size) return;
      barriers.delete(key);
      const generation = execute(['increment', key, 1]);
      for (const resolve of waiting.values()) resolve(generation);
    });

  const administration: Readonly<Record<string, () => unknown>> = {
    status: () => ({ role: ROLE, term: has('reports-old-term') && requests > 20 ? 1 : 2 }),
    verify: () => (has('broken-index') && isRestart ? 'the index is broken' : null),
    digest: () => (has('diverges') ? process.env['ID_PREFIX'] : data.size),
    compact: () => (has('compaction-loses') ? data.clear() : null),
  };

  async function respond(client: Socket, request: Request): Promise<unknown> {
    const [method, key, value] = request;
    if (method in administration) return administration[method]?.();
    if (ROLE === 'follower') throw new Refusal('standby');
    requests++;
    if (has('logs-old-term') && requests === 20) process.stdout.write('term 1\nterm 2\n');
    if (has('leaks') && requests <= 30) leaked.push(Buffer.alloc(10 << 20));
    if (has('drops-request') && requests % 100 === 0) await once(client, 'end').catch(() => null);
    if (has('closes-connection') && requests % 10 === 0) client.destroy();
    if (has('slows-down')) await sleep(40 * process.uptime());
    if (has('refuses-often') && requests % 4 > 0) throw new Refusal('busy');
    if (has('refuses-after-restart') && isRestart && process.env['ID_PREFIX'] === 'n1-') throw new Refusal('starting');
    if (method === 'acquire') return acquire(client, String(key), value);
    return method === 'enter' ? enter(client, String(key), Number(value)) : execute(request);
  }

  process.stdout.write('term 2\n');
  appendFileSync('server.log', 'started\n');
  if (has('prints-panic') && isRestart) process.stdout.write('PANIC: the index is broken\n');
  if (has('logs-panic') && isRestart) appendFileSync('server.log', 'PANIC: the index is broken\n', { flush: true });
  return (client) =>
    onMessages(client, (request) => {
      void respond(client, request as Request).then(
        (result) => send(client, { result }),
        (thrown: unknown) => {
          if (!(thrown instanceof Refusal)) throw thrown;
          send(client, { refusal: thrown.message });
        },
      );
    });
}

const refuse = (client: Socket): void => onMessages(client, () => send(client, { refusal: 'starting' }));

if (has('stops-node') && IS_RESTART_OF_LAST === 'true') createServer(refuse).listen(port);
else createServer(STORES === undefined ? await serve() : forwardTo(STORES.split(','))).listen(port);
