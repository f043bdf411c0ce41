/**
 * The calls between the control process and the client process, in both directions. Every operation of a run passes
 * here, so unlike in `calls-by-line.ts` several messages share a line of JSON, a write and a timer.
 */

import type { Duplex } from 'node:stream';
import type { Json } from '../../definitions/protocol.ts';
import { withoutStack } from '../../core/errors.ts';
import { lineReader } from '../node-log.ts';
import { onTimeout } from '../timeouts.ts';
import { CallFailed, failureOf } from './calls.ts';

const kinds = { request: 0, result: 1, error: 2, refusal: 3 } as const;
type Message = readonly [kind: (typeof kinds)[keyof typeof kinds], id: number, body: unknown];

/** The timeout of the calls that are written together. */
interface Timeout {
  readonly ms: number;
  /** Null until they are written. */
  cancel: (() => void) | null;
  calls: number;
}

interface PendingCall {
  readonly resolve: (result: Json) => void;
  readonly reject: (error: CallFailed) => void;
  readonly timeout: Timeout | null;
}

/** Larger batches would save little, and delay their first message. */
const batchMax = 32;

export class DriverChannel<Outgoing, Incoming> {
  readonly #socket: Duplex;
  readonly #answer: (request: Incoming) => Promise<unknown>;
  /** By id. A Map whose keys come and go would burden the garbage collector. */
  readonly #pending: (PendingCall | undefined)[] = [];
  /** Only a response frees an id, so that a late one can't be taken for that of another call. */
  readonly #freeIds: number[] = [];
  #batch: string[] = [];
  #batchTimeouts: Timeout[] = [];
  #isFlushScheduled = false;
  #closed: CallFailed | null = null;
  /** The most calls that either side has had open at once. */
  #openMax = 0;

  /** `peer` names the other process in errors. */
  constructor(socket: Duplex, peer: string, answer: (request: Incoming) => Promise<unknown>) {
    this.#socket = socket;
    this.#answer = answer;
    const onLine = (line: string): void => {
      for (const message of JSON.parse(line) as readonly Message[]) this.#receive(message);
    };
    socket.setEncoding('utf8').on('data', lineReader(onLine));
    // `close` follows.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#closed = new CallFailed(`${peer} has exited`, false);
      for (const id of this.#pending.keys()) this.#take(id)?.reject(this.#closed);
    });
  }

  /** Resolves to the other side's result, with null for undefined. Rejects with a `CallFailed`. */
  call(request: Outgoing, timeoutMs?: number): Promise<Json> {
    if (this.#closed !== null) return Promise.reject(this.#closed);
    const id = this.#freeIds.at(-1) ?? this.#pending.length;
    let text: string;
    try {
      text = JSON.stringify([kinds.request, id, request]);
    } catch (thrown) {
      return Promise.reject(failureOf(thrown));
    }
    this.#freeIds.pop();
    return new Promise((resolve, reject) => {
      this.#pending[id] = { resolve, reject, timeout: timeoutMs === undefined ? null : this.#joinTimeout(timeoutMs) };
      this.#send(text);
    });
  }

  close(): void {
    this.#flush();
    this.#socket.destroy();
  }

  #joinTimeout(ms: number): Timeout {
    const timeout = this.#batchTimeouts.find((one) => one.ms === ms) ?? { ms, cancel: null, calls: 0 };
    if (timeout.calls++ === 0) this.#batchTimeouts.push(timeout);
    return timeout;
  }

  #expire(timeout: Timeout, lengthMs: number): void {
    const error = new CallFailed(`no answer within ${Math.round(lengthMs)} ms`, false);
    for (const [id, call] of this.#pending.entries()) if (call?.timeout === timeout) this.#take(id)?.reject(error);
  }

  /** Undefined if the call has timed out. */
  #take(id: number): PendingCall | undefined {
    const call = this.#pending[id];
    this.#pending[id] = undefined;
    if (call?.timeout && --call.timeout.calls === 0) call.timeout.cancel?.();
    return call;
  }

  #receive([kind, id, body]: Message): void {
    this.#openMax = Math.max(this.#openMax, id + 1);
    if (kind === kinds.request) return void this.#respond(id, body as Incoming);
    this.#freeIds.push(id);
    if (kind === kinds.result) this.#take(id)?.resolve(body as Json);
    else this.#take(id)?.reject(withoutStack(() => new CallFailed(body as string, kind === kinds.refusal)));
  }

  async #respond(id: number, request: Incoming): Promise<void> {
    try {
      // Serialized at once: a client may change its result later, and one that is no JSON must fail alone.
      this.#send(JSON.stringify([kinds.result, id, await this.#answer(request)]));
    } catch (thrown) {
      const { isRefused, message } = failureOf(thrown);
      this.#send(JSON.stringify([isRefused ? kinds.refusal : kinds.error, id, message]));
    }
  }

  /** A message waits at most until the end of this turn of the event loop. */
  #send(text: string): void {
    // With all open calls in one write, each process would be idle while the other works.
    if (this.#batch.push(text) >= Math.min(batchMax, Math.floor(this.#openMax / 2))) this.#flush();
    else if (!this.#isFlushScheduled) {
      this.#isFlushScheduled = true;
      setImmediate(() => {
        this.#isFlushScheduled = false;
        this.#flush();
      });
    }
  }

  #flush(): void {
    if (this.#batch.length === 0 || this.#closed !== null) return;
    const line = `[${this.#batch.join(',')}]\n`;
    for (const timeout of this.#batchTimeouts)
      timeout.cancel = onTimeout(timeout.ms, (ms) => this.#expire(timeout, ms));
    this.#batch = [];
    this.#batchTimeouts = [];
    this.#socket.write(line);
  }
}
