/** Runs a state machine as an in-process service for typed clients, without loss or latency. */

import type { Answer, ServiceClient } from '../../src/workloads/service-client.ts';
import type { CommandId, Machine } from '../../systems/machines/machine.ts';
import type { Request, Response } from '../../src/definitions/protocol.ts';

export interface LocalService {
  /** A client in a session of its own. */
  client(): ServiceClient;
  /** Ends all leases that are running. */
  expire(): void;
}

export function localService(machine: Machine): LocalService {
  const waiting = new Map<number, (answer: Answer) => void>();
  let sessions = 0;
  const answerOf = (response: Response): Answer => {
    if (response.type === 'redirect') throw new Error('a machine redirects nobody');
    return response.type === 'ok'
      ? { type: 'ok', value: response.value ?? null }
      : { type: response.type, value: null, error: response.error };
  };
  const answerLater = ({ session }: CommandId, response: Response): void => {
    waiting.get(session)?.(answerOf(response));
    waiting.delete(session);
  };
  return {
    client() {
      const session = ++sessions;
      let sequence = 0;
      const ask = (request: Request): Promise<Answer> => {
        const command = { ...request, session, sequence: ++sequence };
        const problem = machine.problem(command);
        if (problem !== null) return Promise.resolve({ type: 'fail', value: null, error: problem });
        const response = machine.apply(command, answerLater);
        if (response !== null) return Promise.resolve(answerOf(response));
        return new Promise((resolve) => waiting.set(session, resolve));
      };
      return { query: ask, command: ask };
    },
    expire() {
      for (const { key, number } of machine.leases?.() ?? []) {
        machine.apply({ f: 'expire', key, value: number, session: 0, sequence: 0 }, answerLater);
      }
    },
  };
}
