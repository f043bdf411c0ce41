/**
 * Runs the transactions of `kafka-txn` step by step. A user's client then only wraps the calls of its library, and Clew
 * knows which errors leave the outcome open: those of `commit`.
 */

import { CONSUME, messagesOf } from '../../../checkers/data/kafka/messages.ts';
import type { NodeId, Request } from '../../definitions/protocol.ts';
import type { Clock } from '../../cluster/clock.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { listOf, type Json } from '../../core/json.ts';
import { isOfDrain } from '../../history/drain-keys.ts';
import type { ProtocolClient } from '../protocol-client.ts';
import { requestClient, serviceClient } from '../request-client.ts';
import { refusesWith, type ExpectedResult, type ExpectedResults } from '../results.ts';
import { unnamed } from '../single.ts';
import type { Client, Completion } from '../workload.ts';
import { isWellFormedStep } from '../../../checkers/data/kafka/shapes.ts';

/** The errors of the transactions that the workload itself keeps from committing. */
export const intendedFailures = { aborted: 'aborted on purpose', fenced: 'fenced on purpose' } as const;

/** An abandoned transaction blocks consumers for this long, so it is well below the time that the drain waits. */
const transactionTimeoutMs = 10_000;

const oneStep = (name: string, operands: string): ExpectedResult => ({
  expected: `return [['${name}', ${operands}]]`,
  accepts(result) {
    const [step = null, ...others] = listOf(result);
    return others.length === 0 && listOf(step)[0] === name && isWellFormedStep(step);
  },
});

const results: ExpectedResults = {
  send: oneStep('send', 'log, [offset, value]'),
  poll: oneStep('poll', '{ log0: [[offset, value], …] }'),
  commit: refusesWith('not committed'),
};

/** The transactional ids of a run. */
interface Ids {
  /** Those of the open clients. */
  readonly inUse: Set<string>;
  /** Those whose last transaction did not commit, and so may still be open. */
  readonly unfinished: Set<string>;
}

/** Each client has its own view of the cluster, but all share its clock. */
const idsByClock = new WeakMap<Clock, Ids>();

/** Like a restarted application, a new process takes a free id, and so ends the transaction that its last owner left open. */
function takeId({ inUse }: Ids): string {
  for (let number = 0; ; number++) {
    const id = `clew-${number}`;
    if (inUse.has(id)) continue;
    inUse.add(id);
    return id;
  }
}

/**
 * An open transaction hides all later messages from the drain, which would report them as lost. The broker's timeout is not
 * enough: Kafka measures it by the wall clock, so a transaction that began while that clock was an hour ahead lasts an hour.
 */
async function endOpenTransactions({ unfinished }: Ids, connect: () => ProtocolClient): Promise<void> {
  const end = async (id: string): Promise<void> => {
    const connection = connect();
    const { type } = await connection.command({ f: 'init', value: { id, timeoutMs: transactionTimeoutMs } });
    connection.close();
    if (type === 'ok') unfinished.delete(id);
  };
  await Promise.all([...unfinished].map(end));
}

/** Operations outside transactions have their own connection, whose positions survive the replacement of a producer. */
export function transactionalClient(cluster: Cluster, node: NodeId, process: number, logs: readonly string[]): Client {
  const ids = idsByClock.getOrInsertComputed(cluster.clock, () => ({ inUse: new Set(), unfinished: new Set() }));
  const id = takeId(ids);
  const connect = (): ProtocolClient => serviceClient(cluster, node, process, results);
  const plain = unnamed(requestClient(cluster, node, process));
  const transactions = new TransactionRunner(connect, id, logs, cluster.clock);
  return {
    async invoke(operation) {
      // While messages are missing, the drain begins again at one node after the other, which retries this.
      if (operation.f === 'assign' && isOfDrain(operation)) await endOpenTransactions(ids, connect);
      if (operation.f !== 'txn') return plain.invoke(operation);
      ids.unfinished.add(id);
      const completion = await transactions.run(listOf(operation.value), isOfDrain(operation));
      if (completion.type === 'ok') ids.unfinished.delete(id);
      return completion;
    },
    close() {
      ids.inUse.delete(id);
      plain.close();
      transactions.close();
    },
  };
}

/** One of the user's clients, on which `init` is called. */
interface Producer {
  readonly connection: ProtocolClient;
  isSubscribed: boolean;
  /** It has begun a transaction that has nothing to commit yet. */
  hasEmptyTransaction: boolean;
}

class CallFailure extends Error {
  readonly method: string;
  readonly isRefused: boolean;

  constructor(method: string, { type, error = 'no reason' }: Omit<Completion, 'value'>) {
    super(error);
    this.method = method;
    this.isRefused = type === 'fail';
  }
}

class TransactionRunner {
  readonly #connect: () => ProtocolClient;
  readonly #id: string;
  readonly #logs: readonly string[];
  readonly #clock: Clock;
  readonly #open = new Set<Producer>();
  /** The producer of the next transaction. Any error retires a producer, and the `init` of the next one aborts its transaction. */
  #current: Producer | null = null;
  #isClosed = false;

  constructor(connect: () => ProtocolClient, id: string, logs: readonly string[], clock: Clock) {
    this.#connect = connect;
    this.#id = id;
    this.#logs = logs;
    this.#clock = clock;
  }

  /** Whatever its outcome, the completion has the results of the steps that succeeded. */
  async run(steps: readonly Json[], isDrain: boolean): Promise<Completion> {
    const value = [...steps];
    let isFenced = false;
    try {
      const producer = (this.#current ??= await this.#newProducer());
      if (!producer.hasEmptyTransaction) await this.#call(producer, 'begin');
      producer.hasEmptyTransaction = false;
      for (const [i, step] of steps.entries()) {
        const [name, ms] = listOf(step);
        if (name === 'abort') {
          await this.#call(producer, 'abort');
          return { type: 'fail', value, error: intendedFailures.aborted };
        }
        if (name === 'fence') {
          this.#current = await this.#newProducer();
          isFenced = true;
        } else if (name === 'wait') await this.#clock.sleep(Number(ms));
        else if (name === 'consume') value[i] = await this.#consume(producer);
        else value[i] = listOf(await this.#call(producer, 'send', [step]))[0] ?? step;
      }
      const offsets = messagesOf(value, CONSUME).map(({ key, offset }) => [key, offset + 1] as const);
      // Kafka refuses to end an empty transaction, so the next call of the drain goes on with it.
      producer.hasEmptyTransaction = isDrain && offsets.length === 0;
      if (!producer.hasEmptyTransaction) await this.#call(producer, 'commit', Object.fromEntries(offsets));
      return { type: 'ok', value };
    } catch (thrown) {
      if (!(thrown instanceof CallFailure)) throw thrown;
      if (isFenced) return { type: 'fail', value, error: intendedFailures.fenced };
      this.#current = null;
      return { type: thrown.method === 'commit' && !thrown.isRefused ? 'info' : 'fail', value, error: thrown.message };
    } finally {
      this.#closeRetired();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#closeRetired();
  }

  async #newProducer(): Promise<Producer> {
    const producer = { connection: this.#connect(), isSubscribed: false, hasEmptyTransaction: false };
    this.#open.add(producer);
    await this.#call(producer, 'init', { id: this.#id, timeoutMs: transactionTimeoutMs });
    return producer;
  }

  async #consume(producer: Producer): Promise<Json> {
    if (!producer.isSubscribed) await this.#call(producer, 'subscribe', this.#logs);
    producer.isSubscribed = true;
    const [poll] = listOf(await this.#call(producer, 'poll', [['poll']]));
    return ['consume', listOf(poll)[1] ?? {}];
  }

  async #call({ connection }: Producer, f: string, value: Json = null): Promise<Json> {
    // A closed connection would open a new client, whose sends would be outside the transaction.
    if (this.#isClosed) throw new CallFailure(f, { type: 'fail', error: 'the client was closed' });
    const response = await connection.command({ f, value } as Request);
    if (response.type !== 'ok') throw new CallFailure(f, response);
    return response.value;
  }

  #closeRetired(): void {
    for (const producer of this.#open) {
      if (producer === this.#current && !this.#isClosed) continue;
      producer.connection.close();
      this.#open.delete(producer);
    }
  }
}
