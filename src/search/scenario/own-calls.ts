/** A service's own operations as methods of a scenario's clients: `t.client('anna').book('A1', 'anna')`. */

import type { CallResponse } from '../../definitions/operations/client.ts';
import {
  isRefusal,
  type AnswerOf,
  type AnyPromises,
  type GivenTo,
  type MethodsOf,
} from '../../definitions/operations/promises.ts';
import type { ClientOperation, Json, Request } from '../../definitions/protocol.ts';
import { refusalText } from '../../workloads/service/call-text.ts';
import { parseResponse, type CallInvocation } from '../../workloads/service/calls.ts';
import type { Outcome, SystemOutcome } from './attempt.ts';
import type { ScenarioClient } from './client-api.ts';
import type { ScenarioOperation } from './scenario-operation.ts';

/** A call of a service's operation. The model class gives the type of its result. */
export interface OwnCall<Answer> extends Omit<ScenarioOperation, 'returns' | 'again'> {
  /** Asserts that the call returns this result. */
  returns(answer: Answer): Promise<void>;
  /** Waits for the result and returns it, such as an id for later calls. Fails if there is none. */
  answer(): Promise<Answer>;
}

/**
 * The client of a service. It has the service's operations as methods, and methods that choose the target node and
 * object.
 */
export type OwnClient<Model> = {
  readonly [Name in MethodsOf<Model>]: (...given: GivenTo<Model[Name]>) => OwnCall<AnswerOf<Model[Name]>>;
} & Omit<ScenarioClient, MethodsOf<Model> | 'at' | 'within'> & {
    at(node: Parameters<ScenarioClient['at']>[0]): OwnClient<Model>;
    within(timeout: Parameters<ScenarioClient['within']>[0]): OwnClient<Model>;
    /** The same client, addressing this one of the objects that `each` names. The default is the first. */
    on(name: string): OwnClient<Model>;
  };

/** The request for a service's operation, and the interpretation of its response. */
export interface OwnAsking {
  readonly request: Request;
  readonly args: readonly Json[];
  /** The invocation's value in the history. */
  readonly value: Json;
  outcome(outcome: SystemOutcome): Outcome;
  /** The service's response, for the history. A refusal is a response too. */
  heard(): CallResponse | null;
}

/** Null if `f` is not one of the service's own operations. `value` is a list of arguments. */
export function ownAsking(
  promises: AnyPromises | undefined,
  { f, key = firstOf(promises), value }: ClientOperation,
  user: string,
  n: number,
): OwnAsking | null {
  if (promises === undefined || !(f in promises.operations)) return null;
  const args = Array.isArray(value) ? (value as readonly Json[]) : value === null ? [] : [value];
  const invocation: CallInvocation = { n, args, user };
  let heard: CallResponse | null = null;
  return {
    args,
    request: { f: 'call', key, value: { f, args, user } },
    value: invocation as unknown as Json,
    outcome(outcome) {
      if (outcome.kind !== 'acknowledged') return outcome;
      heard = parseResponse(outcome.value ?? null);
      if (isRefusal(heard)) return { kind: 'refused', error: refusalText(heard) };
      return { ...outcome, value: heard.answer };
    },
    heard: () => heard,
  };
}

/** The key of the default object. */
export const firstOf = (promises: AnyPromises | undefined): string =>
  promises?.each === undefined ? 'all' : `${promises.each}0`;

/** `client` with a method for each operation. */
export function withOwnCalls(
  promises: AnyPromises | undefined,
  client: ScenarioClient,
  on: (name: string) => ScenarioClient,
  claim: (statement: string, problem: string | null) => void,
): ScenarioClient {
  if (promises === undefined) return client;
  const { ask } = client;
  const calls = Object.keys(promises.operations).map((f) => {
    const call = (...args: readonly Json[]): ScenarioOperation & { readonly answer: () => Promise<Json> } => {
      const operation = ask(f, undefined, args);
      const answer = async (): Promise<Json> => {
        const outcome = await operation.outcome();
        const isAnswered = outcome.kind === 'acknowledged';
        claim(`${client.name} gets an answer to ${f}`, isAnswered ? null : `${outcome.kind} (${outcome.error})`);
        return isAnswered ? outcome.value : null;
      };
      return { ...operation, answer };
    };
    return [f, call] as const;
  });
  const methods = { on, ...Object.fromEntries(calls) };
  return { ...client, ...methods };
}
