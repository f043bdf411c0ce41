/** One client of the user's servers. Its calls go through the client process, which hosts all clients. */

import type { NodeId, Request, Response } from '../../definitions/protocol.ts';
import { messageOf, withoutStack } from '../../core/errors.ts';
import { NoAnswer, type Answerer, type Connection } from '../cluster.ts';
import type { Answers } from './answers.ts';
import { CallFailed, type Driver } from './calls.ts';
import type { Invoked } from './open-clients.ts';

/** The timeout for closing a client, and for fetching its statements. */
const closesWithinMs = 1_000;

export interface ClientOptions {
  readonly driver: Driver;
  /** Shared by all clients. */
  readonly answers: Answers;
  readonly connectsWithinMs: number;
  /** Returns a unique client name. */
  readonly nextName: () => string;
  /** The node at an address that a client library has reported. */
  readonly nodeAt: (host: string) => NodeId | undefined;
}

const isRefusal = (thrown: unknown): boolean => thrown instanceof CallFailed && thrown.isRefused;

/** Connects a client to one node. After any error other than a refusal, the client is replaced by a new one. */
export function connectClient(
  { driver, answers, connectsWithinMs, nextName, nodeAt }: ClientOptions,
  node: NodeId,
): Connection {
  let client: string | null = null;
  let recordsStatements = false;
  let statements: Invoked['statements'];
  const drop = (): void => {
    if (client !== null) driver.call({ what: 'close', client }, closesWithinMs).catch(() => undefined);
    client = null;
  };
  const noAnswer = (thrown: unknown, isSent: boolean): NoAnswer => {
    const message = `${node}: ${messageOf(thrown)}`;
    if (!isRefusal(thrown)) answers.thrownErrors.add(message);
    return withoutStack(() => new NoAnswer(message, isSent));
  };
  return {
    node,
    async request({ f, key = '', value = null }: Request, timeoutMs: number): Promise<Response & Answerer> {
      statements = undefined;
      if (client === null) {
        const opened = nextName();
        try {
          recordsStatements = (await driver.call({ what: 'open', client: opened, node }, connectsWithinMs)) === true;
        } catch (thrown) {
          driver.call({ what: 'close', client: opened }, closesWithinMs).catch(() => undefined);
          throw noAnswer(thrown, false);
        }
        client = opened;
      }
      const call = { what: 'invoke', client, f, key, value } as const;
      try {
        const answer = (await driver.call(call, timeoutMs)) as Invoked;
        ({ statements } = answer);
        const answerer = answer.host === null ? node : (nodeAt(answer.host) ?? node);
        if (answer.refused !== undefined) return { type: 'fail', error: answer.refused, node: answerer };
        if (answer.aborted !== undefined) {
          const error = `${answerer}: ${answer.aborted}`;
          answers.thrownErrors.add(error);
          drop();
          return { type: 'fail', error, node: answerer };
        }
        answers.record(f, key, answer, value);
        const wrong = answer.mistake ?? answer.bug;
        if (wrong !== undefined) throw new Error(wrong);
        if (answer.refusal !== undefined) return { type: 'fail', error: answer.refusal, node: answerer };
        return { type: 'ok', value: answer.value, node: answerer, ...(answer.lacksResult && { lacksResult: true }) };
      } catch (thrown) {
        if (recordsStatements) {
          const fetched = driver.call({ what: 'statements', client: call.client }, closesWithinMs);
          statements = (await fetched.catch(() => undefined)) as Invoked['statements'];
        }
        if (isRefusal(thrown)) return { type: 'fail', error: messageOf(thrown) };
        drop();
        throw noAnswer(thrown, true);
      }
    },
    statements: () => statements,
    close: drop,
  };
}
