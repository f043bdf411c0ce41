/**
 * The client requests pending at this replica. The replica that received a request responds once it has applied the
 * command: one replica normally, or all of them if clients send to all and wait for f + 1 matching responses. This
 * state is not replicated, and is lost in a crash.
 */

import type { Env, NodeId, Request, RequestId, Response } from '../../src/definitions/protocol.ts';
import type { Command, CommandId } from '../machines/machine.ts';
import { firstNumber } from './fresh-numbers.ts';

interface Waiting {
  readonly id: RequestId;
  readonly sequence: number;
  readonly kind: RequestKind;
  readonly since: number;
}

/** `local` is a query that any replica may answer. */
export type RequestKind = 'command' | 'query' | 'local';

/** No client waits longer than this for a response. */
const clientTimeoutMs = 10_000;

export class Clients {
  readonly #env: Pick<Env<never>, 'reply'>;
  /** By session, each of which has one command pending at a time; oldest first. */
  readonly #waiting = new Map<number, Waiting>();
  #freshNumber: number;

  constructor(env: Pick<Env<never>, 'random' | 'reply'>) {
    this.#env = env;
    this.#freshNumber = firstNumber(env);
  }

  get count(): number {
    return this.#waiting.size;
  }

  /** A number that no replica has used before: 32 random bits for each start, plus a counter. It needs no disk. */
  fresh(): number {
    return this.#freshNumber++;
  }

  /** Turns a request into a command. A request without a session gets a unique id. */
  identified(request: Request): Command {
    const { session, sequence = 0 } = request;
    return session !== undefined && sequence > 0
      ? (request as Command)
      : { ...request, session: this.fresh(), sequence: 0 };
  }

  isWaiting({ session, sequence }: CommandId): boolean {
    return this.#waiting.get(session)?.sequence === sequence;
  }

  /** Sends the response to this command to request `id`, replacing any earlier request for it. */
  wait(id: RequestId, { session, sequence }: CommandId, kind: RequestKind, now: number): void {
    this.#waiting.delete(session);
    this.#waiting.set(session, { id, sequence, kind, since: now });
  }

  /** Drops the oldest request if its client must have timed out. Returns whether it did. */
  forgetOldest(now: number): boolean {
    const [oldest] = this.#waiting;
    if (oldest === undefined || now - oldest[1].since < clientTimeoutMs) return false;
    return this.#waiting.delete(oldest[0]);
  }

  readonly answer = ({ session, sequence }: CommandId, response: Response): void => {
    const waiting = this.#waiting.get(session);
    if (waiting?.sequence !== sequence) return;
    this.#waiting.delete(session);
    this.#env.reply(waiting.id, response);
  };

  /**
   * Ends all requests that wait to be ordered: commands get `inDoubt`, since they may still apply; queries go to
   * `leader`.
   */
  dismiss(inDoubt: Response, leader: NodeId | null): void {
    const all = [...this.#waiting].filter(([, { kind }]) => kind !== 'local');
    for (const [session] of all) this.#waiting.delete(session);
    for (const [, { id, kind }] of all) this.#env.reply(id, kind === 'query' ? { type: 'redirect', leader } : inDoubt);
  }

  /** Responds to the requests whose responses arrived in a snapshot. */
  answerKnown(known: (id: CommandId) => Response | null | undefined): void {
    for (const [session, { sequence }] of [...this.#waiting]) {
      const response = known({ session, sequence });
      if (response !== undefined && response !== null) this.answer({ session, sequence }, response);
    }
  }
}
