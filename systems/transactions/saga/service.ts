/**
 * A service with a limited stock, on one node with a disk. It knows nothing of sagas but the names of their calls.
 *
 * | request | value | answer |
 * |---|---|---|
 * | `take` | `{ call, amount }` | `ok`; `fail` for good when too little is left, or when the call was compensated before |
 * | `give-back` | `{ call }` | `ok` |
 * | `look` | | `{ left, taken: { call: amount, … } }` |
 *
 * Calls are repeated, late, and overtake each other. So each leaves a mark: what it has taken, or that it must take nothing any more.
 * Marks stay for ever: nobody knows when the last copy of a call has come.
 */

import type { DiskImage, Env, Json, Protocol, Request, RequestId, Response, SyncTicket } from '../../protocol.ts';
import { Durable } from '../../parts/durable.ts';

/** An item of a service. */
export interface Stock {
  readonly left: number;
  /** What each call has taken. 0: nothing, and it must not. */
  readonly calls: Readonly<Record<string, number>>;
}

export interface ServiceSettings {
  /** So many units of each item there are at first. */
  readonly stock: number;
  /** So many calls may wait for the disk; more are refused for now. */
  readonly callsMax: number;
}

/** Is told what the service has done with a call, and what the stock was before. */
export type Served = (request: Request, call: string, before: Stock, done: Done) => void;

const OK: Response = { type: 'ok' };
/** For now: whoever calls tries again. */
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

  /** What was refused stays so: the same call may come once more, when others have given back. */
  protected take(stock: Stock, call: string, amount: number): Done {
    const { left, calls } = stock;
    const taken = calls[call];
    if (taken !== undefined) return { stock, response: taken > 0 ? OK : { type: 'fail', error: 'refused before' } };
    if (amount > left) {
      return { stock: { left, calls: { ...calls, [call]: 0 } }, response: { type: 'fail', error: 'sold out' } };
    }
    return { stock: { left: left - amount, calls: { ...calls, [call]: amount } }, response: OK };
  }

  /** What is given back before it was taken will not be taken. */
  protected giveBack(stock: Stock, call: string): Done {
    const { left, calls } = stock;
    if (calls[call] === undefined) this.#env.probe('overtaken');
    return { stock: { left: left + (calls[call] ?? 0), calls: { ...calls, [call]: 0 } }, response: OK };
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }

  /** It is asked by requests only, and waits for nothing but its disk. */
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

/** What a call has taken since. */
export interface Change {
  readonly call: string;
  readonly amount: number;
}

/** For invariants: more changes than one event can bring. */
const latestKept = 64;

export interface ServiceState {
  /** So many there were since the service was started. */
  changes: number;
  readonly latest: Change[];
}

/** What a request has come to. */
export interface Done {
  readonly stock: Stock;
  readonly response: Response;
}

function look(stock: Stock): Done {
  const taken = Object.fromEntries(Object.entries(stock.calls).filter(([, amount]) => amount > 0));
  return { stock, response: { type: 'ok', value: { left: stock.left, taken } } };
}
