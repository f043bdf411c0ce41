/**
 * Locks with leases and fencing tokens, each guarding a value (Burrows, "The Chubby lock service", OSDI 2006, sections
 * 2.4 and 2.8; Kleppmann, "How to do distributed locking", 2016). Every key is a lock.
 *
 * | operation | value | what it does |
 * |---|---|---|
 * | `acquire` | `{ leaseMs, as }` | waits until the lock is free, and returns a token: the previous one plus 1 |
 * | `renew` | the token | restarts the lease; fails with `not held` if the token is not the holder's |
 * | `release` | the token | passes the lock to the next waiter; fails with `not held` likewise |
 * | `observe` | | returns `{ token, as }` of the holder, or null |
 * | `write` | `{ token, value }` | sets the guarded value; fails with `old token` after a write with a larger token |
 * | `read` | | returns the last `{ token, value }` written, or null |
 *
 * A waiter is removed when its session ends. A holder keeps the lock until its lease expires.
 */

import type { Json, Request, Response } from '../../src/definitions/protocol.ts';
import type { AnswerLater, Command } from './machine.ts';
import { Semaphores } from './semaphores.ts';

const OLD_TOKEN: Response = { type: 'fail', error: 'old token' };

interface Guarded {
  readonly token: number;
  readonly value: Json;
}

/** Semaphores with one permit and a guarded value. */
export class Locks extends Semaphores {
  protected override readonly operations = ['acquire', 'renew', 'release', 'observe', 'write', 'read'];
  #guarded = new Map<string, Guarded>();

  override problem(request: Request): string | null {
    const { f, key, value = null } = request;
    if (key === undefined || (f !== 'write' && f !== 'read')) return super.problem(request);
    const isValid = f === 'read' || Number.isSafeInteger((value as Partial<Guarded> | null)?.token);
    return isValid ? null : 'write needs a value { token, value }';
  }

  override isQuery({ f }: Pick<Request, 'f'>): boolean {
    return f === 'observe' || f === 'read';
  }

  override apply(command: Command, answerLater: AnswerLater): Response | null {
    const { f, key = '', value = null } = command;
    const guarded = this.#guarded.get(key) ?? null;
    if (f === 'read') return { type: 'ok', value: guarded as Json };
    if (f === 'write') {
      const written = value as unknown as Guarded;
      if (guarded !== null && !this.mayWrite(written.token, guarded.token)) return OLD_TOKEN;
      this.#guarded.set(key, written);
      return { type: 'ok', value };
    }
    const one = f === 'acquire' ? { ...command, value: { ...(value as object), permits: 1, of: 1 } } : command;
    const response = super.apply(one, answerLater);
    if (f !== 'observe' || response?.type !== 'ok') return response;
    const [holder = null] = response.value as readonly Json[];
    return { type: 'ok', value: holder };
  }

  /** Whether a write with `token` may overwrite one with the token `last`. */
  protected mayWrite(token: number, last: number): boolean {
    return token >= last;
  }

  override save(): Json {
    return [super.save(), [...this.#guarded] as unknown as Json];
  }

  override restore(saved: Json): void {
    const [locks, guarded] = saved as readonly [Json, readonly (readonly [string, Guarded])[]];
    super.restore(locks);
    this.#guarded = new Map(guarded);
  }
}
