/**
 * Connects to the queue that machines share for tasks and results. BullMQ keeps it in Redis, Valkey or PostgreSQL, and
 * reassigns the tasks of a dead worker. It is loaded only when a queue is used.
 */

import { randomUUID } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import type { Job, Queue, Worker, WorkerOptions } from 'bullmq';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { isLoopback, isPrivateAddress } from '../../core/private-networks.ts';
import { requirePeers } from '../../core/peer-packages.ts';
import type { QueueAddress } from './address.ts';

export type QueueOf<Data> = Queue<Data, unknown, string, Data, unknown, string>;

type Work<Data> = (job: Job<Data>, token: string) => Promise<void>;

export interface Connection {
  readonly address: QueueAddress;
  /** Whether files that seem to have secrets may go into the queue. */
  readonly allowsSecrets: boolean;
  queue<Data>(name: string): QueueOf<Data>;
  worker<Data>(name: string, work: Work<Data>, options?: Omit<WorkerOptions, 'connection'>): Worker<Data>;
  /** The error that a job's handler throws after it has put the job back into the queue. */
  readonly putBack: () => Error;
}

/**
 * Checks that the database is reachable. Throws a UsageError if a package is missing or the queue is unprotected, and a
 * RunError if it does not respond. `say` gets a line when the connection is lost later and BullMQ reconnects.
 */
export async function connect(
  address: QueueAddress,
  say: (line: string) => void,
  allowsSecrets = false,
): Promise<Connection> {
  const { isLocal } = await checkTrust(address);
  const isPostgres = address.url.protocol.startsWith('postgres');
  requirePeers(isPostgres ? 'a queue in PostgreSQL' : 'a queue in Redis');
  if (!isLocal) await (isPostgres ? refuseOpenPostgres(address) : refuseOpenRedis(address));
  const bullmq = await import('bullmq');
  await (isPostgres ? reachPostgres(address) : reachRedis(address)).catch((thrown: unknown) => {
    throw new RunError(`can't reach ${String(address)}: ${messageOf(thrown) || 'no answer'}`);
  });
  const { href } = address.url;
  const connection = isPostgres ? { connectionString: href, migrate: true } : { url: href, maxRetriesPerRequest: null };
  // The constructors for PostgreSQL differ in their types only.
  const { Queue: OneQueue, Worker: OneWorker } = (
    isPostgres ? bullmq.withBackend(bullmq.createPostgresBackend) : bullmq
  ) as Pick<typeof bullmq, 'Queue' | 'Worker'>;

  let problem = '';
  const onError = (thrown: Error): void => {
    const message = messageOf(thrown);
    if (message !== problem) say(`${String(address)}: ${message}; trying again`);
    problem = message;
  };
  return {
    address,
    allowsSecrets,
    // Keep the event stream short: it stores return values, which Clew never reads.
    queue<Data>(name: string): QueueOf<Data> {
      const queue: QueueOf<Data> = new OneQueue(name, { connection, streams: { events: { maxLen: 100 } } });
      return queue.on('error', onError);
    },
    worker: <Data>(name: string, work: Work<Data>, options?: Omit<WorkerOptions, 'connection'>) =>
      new OneWorker<Data>(name, (job, token = '') => work(job, token), { ...options, connection }).on('error', onError),
    putBack: () => new bullmq.WaitingError(),
  };
}

async function reachRedis({ url }: QueueAddress): Promise<void> {
  const { Redis } = await import('ioredis');
  const redis = new Redis(url.href, { lazyConnect: true, connectTimeout: 5000, retryStrategy: () => null });
  // The first error event has the cause; the thrown error only says that the connection is closed.
  const problems: Error[] = [];
  redis.on('error', (thrown: Error) => problems.push(thrown));
  try {
    await redis.connect();
    await redis.ping();
  } catch (thrown) {
    throw problems[0] ?? thrown;
  } finally {
    redis.disconnect();
  }
}

async function reachPostgres({ url }: QueueAddress): Promise<void> {
  const { default: pg } = await import('pg');
  const client = new pg.Client({ connectionString: url.href, connectionTimeoutMillis: 5000 });
  await client.connect().finally(() => client.end());
}

const danger = 'and anyone who can write to that queue can run code on all its workers';

/**
 * Throws a UsageError unless the address has a password, and on a public network also TLS. Resolves to whether the queue
 * is on this machine, where it needs neither.
 */
export async function checkTrust(address: QueueAddress): Promise<{ readonly isLocal: boolean }> {
  const { protocol, hostname, password, searchParams } = address.url;
  const isEncrypted = protocol === 'rediss:' || ['require', 'verify-full'].includes(searchParams.get('sslmode') ?? '');
  const hasPassword = password !== '' || (protocol.startsWith('postgres') && 'PGPASSWORD' in process.env);
  const found = await lookup(hostname.replaceAll(/[[\]]/g, ''), { all: true }).catch(() => {
    throw new RunError(`can't reach ${String(address)}: there is no host ${hostname}`);
  });
  const addresses = found.map((one) => one.address);
  if (addresses.every(isLoopback)) return { isLocal: true };
  if (!addresses.every(isPrivateAddress) && !(hasPassword && isEncrypted))
    throw new UsageError(
      `${String(address)} is not in a private network, ${danger}: ` +
        'use a password and TLS (rediss://:password@host, or postgres://…?sslmode=verify-full), or a private address',
    );
  if (hasPassword) return { isLocal: false };
  throw new UsageError(
    `${String(address)} has no password, ${danger}: set one, and name it as in redis://:password@host`,
  );
}

/** A Redis without a password accepts clients that send one, so the address alone proves nothing. */
async function refuseOpenRedis(address: QueueAddress): Promise<void> {
  const url = new URL(address.url);
  url.username = url.password = '';
  if (await succeeds(reachRedis({ ...address, url })))
    throw new UsageError(`${String(address)} needs no password, ${danger}: set its "requirepass"`);
}

/** With the method `trust`, PostgreSQL accepts any password. A client certificate takes the place of one. */
async function refuseOpenPostgres(address: QueueAddress): Promise<void> {
  const url = new URL(address.url);
  // Without any password, the driver would take that of the environment.
  url.password = randomUUID();
  for (const name of ['password', 'sslcert', 'sslkey']) url.searchParams.delete(name);
  if (await succeeds(reachPostgres({ ...address, url })))
    throw new UsageError(`${String(address)} needs no password, ${danger}: replace "trust" in its pg_hba.conf`);
}

const succeeds = (attempt: Promise<void>): Promise<boolean> =>
  attempt.then(
    () => true,
    () => false,
  );
