/** One operation of a client: its requests, and assertions about its outcome. */

import { isDeepStrictEqual } from 'node:util';
import type { ClientOperation, Json } from '../../definitions/protocol.ts';
import { UsageError } from '../../core/errors.ts';
import type { Outcome } from './attempt.ts';
import type { NodeChoice, ScenarioContext } from './context.ts';

/**
 * A call that a scripted test has made. Each assertion waits until the outcome is known, and fails if the outcome
 * differs.
 */
export interface ScenarioOperation {
  /** Asserts that the client received a success. */
  isAcknowledged(): Promise<void>;
  /** Asserts that the operation definitely did not happen. */
  isRefused(): Promise<void>;
  /** Asserts an unknown outcome: the request timed out, the connection was lost, or the node reported that. */
  isUnknown(): Promise<void>;
  /** Asserts a success with this result. */
  returns(value: Json): Promise<void>;
  /** Lets time pass until the outcome is known. */
  outcome(): Promise<Outcome>;
  /**
   * Resends the request with the same session and sequence number, to `node` or to whichever node serves it. The first request may still be
   * in flight. Throws a UsageError for a command without a session, which might be applied twice.
   */
  again(node?: NodeChoice): ScenarioOperation;
}

export interface OperationOptions {
  readonly context: ScenarioContext;
  readonly client: string;
  readonly operation: ClientOperation;
  readonly mayRepeat: boolean;
  readonly send: (node: NodeChoice | null) => Promise<Outcome>;
  /** Called once, when the outcome is final. */
  readonly known: (outcome: Outcome) => void;
}

export function operationText({ f, key, value }: ClientOperation): string {
  return [f, key, value === null ? undefined : JSON.stringify(value)].filter((part) => part !== undefined).join(' ');
}

/** Starts the operation. The first request goes to `first`, or with null to whichever node serves it. */
export function scenarioOperation(options: OperationOptions, first: NodeChoice | null): ScenarioOperation {
  const { context, client, operation, mayRepeat, known } = options;
  const text = `${client}'s ${operationText(operation)}`;
  const waiting: (() => void)[] = [];
  let underWay = 0;
  let isKnown = false;
  let doubt: Outcome | null = null;
  let outcome: Outcome | null = null;

  const learn = (latest: Outcome): void => {
    underWay--;
    context.write(client, '.', `${operationText(operation)}: ${outcomeText(operation, latest)}`);
    if (isKnown) return;
    if (latest.kind === 'unknown') doubt = latest;
    // A refusal is not final while another request for the same operation may have taken effect.
    const isOver = latest.kind === 'acknowledged' || (underWay === 0 && doubt === null);
    if (isOver) {
      isKnown = true;
      outcome = latest;
      known(latest);
    } else if (underWay === 0) {
      outcome = doubt;
    }
    if (outcome !== null) waiting.splice(0).forEach((resume) => resume());
  };
  const send = (node: NodeChoice | null): void => {
    underWay++;
    if (!isKnown) outcome = null;
    void options.send(node).then(learn);
  };
  /** Every request ends, by its timeout if not before. */
  const settled = async (): Promise<Outcome> => {
    while (outcome === null) await new Promise<void>((resume) => waiting.push(resume));
    return outcome;
  };
  const state = (statement: string, holds: (outcome: Outcome) => boolean): Promise<void> => {
    const name = `${text} ${statement}`;
    return context.assertions.track(
      name,
      settled().then((now) => context.claim(name, holds(now) ? null : outcomeText(operation, now))),
    );
  };

  const self: ScenarioOperation = {
    isAcknowledged: () => state('is acknowledged', ({ kind }) => kind === 'acknowledged'),
    isRefused: () => state('is refused', ({ kind }) => kind === 'refused'),
    isUnknown: () => state('has an unknown outcome', ({ kind }) => kind === 'unknown'),
    returns: (value) =>
      state(
        `returns ${JSON.stringify(value)}`,
        (now) => now.kind === 'acknowledged' && isDeepStrictEqual(now.value, value),
      ),
    outcome: settled,
    again(node) {
      context.protocol('again()');
      if (!mayRepeat) {
        throw new UsageError(`${text} was sent without a session, so a retry might apply it twice: see t.session`);
      }
      if (outcome?.kind === 'refused')
        throw new UsageError(`${text} was refused: it did not happen, so send a new request`);
      const where = node === undefined ? '' : `, at ${context.idOf(node)}`;
      context.write(client, '?', `${operationText(operation)}, again${where}`);
      send(node ?? null);
      return self;
    },
  };
  // `await operation.isRefused` would assert nothing.
  for (const name of ['isAcknowledged', 'isRefused', 'isUnknown', 'returns'] as const) {
    Object.defineProperty(self[name], 'then', {
      value() {
        throw new UsageError(`${name} was awaited, but not called: write ${name}()`);
      },
    });
  }
  send(first);
  return self;
}

function outcomeText({ value: argument }: ClientOperation, outcome: Outcome): string {
  switch (outcome.kind) {
    case 'acknowledged':
      return isDeepStrictEqual(argument, outcome.value) && argument !== null
        ? 'ok'
        : `ok, ${JSON.stringify(outcome.value)}`;
    case 'refused':
      return `refused (${outcome.error})`;
    case 'unknown':
      return `unknown (${outcome.error})`;
  }
}
