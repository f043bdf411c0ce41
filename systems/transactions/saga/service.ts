/**
 * A service with a limited stock, on one node with a disk. It knows nothing about sagas except the ids of their calls.
 *
 * | request | value | response |
 * |---|---|---|
 * | `take` | `{ call, amount }` | `ok`; a definite `fail` if too little is left, or if the call was already compensated |
 * | `give-back` | `{ call }` | `ok` |
 * | `look` | | `{ left, taken: { call: amount, … } }` |
 *
 * Calls can be duplicated, delayed and reordered. So each leaves a record: the amount it has taken, or that it must
 * take nothing any more. Records are kept forever, since another duplicate can always arrive.
 */

import type {
  DiskImage,
  Env,
  Json,
  Protocol,
  Request,
  RequestId,
  Response,
  SyncTicket,
} from '../../../src/definitions/protocol.ts';
import { Durable } from '../../parts/durable.ts';

/** An item of a service. */
export interface Stock {
  readonly left: number;
  /** The amount that each call has taken. 0: nothing, and it must never take anything. */
  readonly calls: Readonly<Record<string, number>>;
}

export interface ServiceSettings {
  /** The initial number of units of each item. */
  readonly stock: number;
  /** The maximum number of calls that wait for the disk; more are rejected as overloaded. */
  readonly callsMax: number;
}

/** Receives each handled call, with the stock before it and the result. */
export type Served = (request: Request, call: string, before: Stock, done: Done) => void;

const OK: Response = { type: 'ok' };
/** A temporary failure: the caller retries. */
const BUSY: Response = { type: 'fail', error: 'overloaded' };

export class Service implements Protocol<never> {
  readonly #env: Env<never>;
  readonly #settings: ServiceSettings;
  readonly #served: Served;
  readonly #disk: Durable;
  readonly #stocks = new Map<string, Stock>();
  readonly #state: ServiceState = { changes: 0, latest: [] };
  #waiting = 0;

  constructor(env: Env<never>, settings: ServiceSettings, served: Served = () => undefined) {
    this.#served = served;
    this.#env = env;
    this.#settings = settings;
    this.#disk = new Durable(env.disk);
  }

  start({ values }: DiskImage): void {
    for (const [item, stock] of values) this.#stocks.set(item, stock as unknown as Stock);
  }

  onRequest(id: RequestId, request: Request): void {
    const { f, key: item = '', value = null } = request;
    if (this.#waiting >= this.#settings.callsMax || this.#env.buggify('busy')) {
      this.#env.probe('busy');
      this.#env.reply(id, BUSY);
      return;
    }
    const before = this.#stocks.get(item) ?? { left: this.#settings.stock, calls: {} };
    const { call = '', amount = 0 } = (value ?? {}) as { readonly call?: string; readonly amount?: number };
    const { stock, response } =
      f === 'look' ? look(before) : f === 'take' ? this.take(before, call, amount) : this.giveBack(before, call);
    if (f !== 'look') this.#served(request, call, before, { stock, response });
    if (stock !== before) {
      this.#stocks.set(item, stock);
      this.#disk.put(item, stock as unknown as Json);
      this.#note({ call, amount: stock.calls[call] ?? 0 });
    }
    this.#waiting++;
    this.#disk.whenDurable(() => {
      this.#waiting--;
      this.#env.reply(id, response);
    });
  }

  /** A refusal is permanent: a duplicate of the call may arrive after others have returned their units. */
  protected take(stock: Stock, call: string, amount: number): Done {
    const { left, calls } = stock;
    const taken = calls[call];
    if (taken !== undefined) return { stock, response: taken > 0 ? OK : { type: 'fail', error: 'refused before' } };
    if (amount > left) {
      return { stock: { left, calls: { ...calls, [call]: 0 } }, response: { type: 'fail', error: 'sold out' } };
    }
    return { stock: { left: left - amount, calls: { ...calls, [call]: amount } }, response: OK };
  }

  /** A compensation that overtakes its step prevents that step. */
  protected giveBack(stock: Stock, call: string): Done {
    const { left, calls } = stock;
    if (calls[call] === undefined) this.#env.probe('overtaken');
    return { stock: { left: left + (calls[call] ?? 0), calls: { ...calls, [call]: 0 } }, response: OK };
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }

  /** The service has no messages or timers of its own. */
  onMessage(): void {
    return;
  }

  onTimer(): void {
    return;
  }

  #note(change: Change): void {
    this.#state.changes++;
    this.#state.latest.push(change);
    if (this.#state.latest.length > latestKept) this.#state.latest.shift();
  }

  inspect(): ServiceState {
    return this.#state;
  }
}

/** The amount that a call holds after a change. */
export interface Change {
  readonly call: string;
  readonly amount: number;
}

/** The number of changes kept for invariants: more than one event can cause. */
const latestKept = 64;

export interface ServiceState {
  /** The number of changes since the service started. */
  changes: number;
  readonly latest: Change[];
}

/** The result of a request. */
export interface Done {
  readonly stock: Stock;
  readonly response: Response;
}

function look(stock: Stock): Done {
  const taken = Object.fromEntries(Object.entries(stock.calls).filter(([, amount]) => amount > 0));
  return { stock, response: { type: 'ok', value: { left: stock.left, taken } } };
}
