/**
 * Total order broadcast on top of a consensus protocol; the two problems are equivalent (Défago, Schiper, Urbán 2004;
 * Hadzilacos and Toueg 1994, on atomic broadcast and consensus).
 *
 * The guarantees are those of `broadcast.ts` with `total`, and any majority is enough to keep them.
 *
 * A node forwards its clients' letters to the leader, and serves reads from what its own replica has delivered. Two
 * commands could be reordered on the way, so only one is in flight at a time, with all letters that have arrived since
 * the last. After a restart the replica may be behind what the node has already returned, so the node first asks the
 * cluster how many letters were delivered, and waits until it has caught up.
 */

import type { Machine } from '../../machines/machine.ts';
import { orderNamed } from '../../order/protocols.ts';
import { firstNumber } from '../../parts/fresh-numbers.ts';
import { Nest, type Nested } from '../../parts/nest.ts';
import type { Order } from '../../parts/order.ts';
import type { CreateProtocol, Env, Request, RequestId, Settings } from '../../../src/definitions/protocol.ts';
import type { Letter } from './broadcast.ts';
import { Letters } from './letters.ts';

/** No Byzantine protocols: a client that reads from one node has to trust it. */
export const possibleOrders = ['raft', 'multi-paxos', 'viewstamped', 'zab', 'epaxos'] as const;

/** The maximum number of letters queued at a node. */
const maxWaiting = 1000;

export class BroadcastByOrder extends Nest {
  readonly #replica: Order<never>;
  #nextName: number;
  /** Letters not yet in a command, in order of arrival. */
  #waiting: { readonly client: RequestId; readonly letter: Letter }[] = [];
  #isHandingOver = false;
  /** The number of letters that the cluster had delivered when this node started; null until it is known. */
  #before: number | null = null;
  #hasRequested = false;
  #reads: { readonly client: RequestId; readonly topic: string }[] = [];

  constructor(env: Env<Nested>, { order = 'raft', ...others }: Settings, Kind: typeof Letters) {
    super(env, 'order');
    this.#nextName = firstNumber(env);
    const { replicate } = orderNamed(order, possibleOrders);
    this.#replica = this.add('order', (own: Env<never>) => replicate(Kind)(own, others));
  }

  protected override take(id: RequestId, { f, key: topic = '', value = null }: Request): void {
    if (f === 'send') this.#send(id, { name: `${this.env.self}.${this.#nextName++}`, topic, id: value });
    else if (f === 'read') this.#reads.push({ client: id, topic });
    else this.env.reply(id, { type: 'fail', error: `unknown operation "${f}" (known: send, read)` });
  }

  #send(client: RequestId, letter: Letter): void {
    if (this.#waiting.length === maxWaiting) this.env.reply(client, { type: 'fail', error: 'overloaded' });
    else this.#waiting.push({ client, letter });
    if (!this.isBusy(this.#isHandingOver)) this.#handOver();
  }

  protected isBusy(isHandingOver: boolean): boolean {
    return isHandingOver;
  }

  /**
   * Retries until the letters are delivered, even if their clients have given up: later letters must not overtake them.
   */
  #handOver(): void {
    const handed = this.#waiting.splice(0);
    this.#isHandingOver = handed.length > 0;
    if (!this.#isHandingOver) return;
    this.ask('order', { f: 'deliver', value: handed.map(({ letter }) => letter) }, (response) => {
      for (const { client } of handed) this.env.reply(client, response.type === 'ok' ? { type: 'ok' } : response);
      this.#handOver();
    });
  }

  protected override act(): void {
    if (!this.#hasRequested) {
      this.#hasRequested = true;
      this.ask('order', { f: 'count' }, (response) => {
        if (response.type === 'ok') this.#before = Number(response.value);
      });
    }
    const letters = this.#replica.inspect().machine as Machine & Pick<Letters, 'count' | 'of'>;
    if (this.#reads.length === 0 || !this.hasCaughtUp(letters.count, this.#before)) return;
    for (const { client, topic } of this.#reads.splice(0)) {
      this.env.reply(client, { type: 'ok', value: { order: 'total', delivered: letters.of(topic) } });
    }
  }

  protected hasCaughtUp(count: number, before: number | null): boolean {
    return before !== null && count >= before;
  }
}

/** Returns a factory for nodes with the given node and state machine classes. */
export const creatingByOrder =
  (Kind = BroadcastByOrder, Replicated = Letters): CreateProtocol<Nested> =>
  (env, settings = {}) =>
    new Kind(env, settings, Replicated);
