/**
 * Interns client histories: the requests, their responses, and their real-time order. Each distinct history is checked
 * once.
 */

import type { Checker } from '../../../checkers/verdict.ts';
import type { Request, Response } from '../../definitions/protocol.ts';
import type { History, Operation } from '../../history/operation.ts';
import { completionOf } from '../../workloads/completion.ts';
import type { Transition } from './node-table.ts';
import { violationOf, type Violation } from './violation.ts';

interface Call {
  readonly request: number;
  /** Null while there is no response. */
  readonly response: Response | null;
  /** The requests that had completed when this one was invoked. */
  readonly after: readonly number[];
}

export class ClientHistories {
  readonly #ids = new Map<string, number>();
  readonly #all: (readonly Call[])[] = [];
  readonly #verdicts: (Violation | null)[] = [];
  readonly #requests: readonly Request[];
  readonly #checkers: readonly Checker[];

  constructor(requests: readonly Request[], checkers: readonly Checker[]) {
    this.#requests = requests;
    this.#checkers = checkers;
    this.#enter([]);
  }

  /** How many requests were made: the next one has this number. */
  made(id: number): number {
    return this.#all[id]?.length ?? 0;
  }

  /** Why the history violates the system's guarantee; null if it does not. */
  verdict(id: number): Violation | null {
    return this.#verdicts[id] ?? null;
  }

  /** Caches, by history: its successor after a request, and after a list of responses. */
  readonly #afterInvoking: number[][] = [];
  readonly #answered: Map<Transition['replies'], number>[] = [];

  /** The history after invoking `request`, by default the next one. */
  afterInvoking(id: number, request = this.made(id)): number {
    const known = (this.#afterInvoking[id] ??= []);
    return (known[request] ??= this.#afterRequest(id, request));
  }

  /** The history after `replies`. Only the first response to a request counts. */
  answered(id: number, replies: Transition['replies']): number {
    const known = (this.#answered[id] ??= new Map<Transition['replies'], number>());
    let next = known.get(replies);
    if (next === undefined) known.set(replies, (next = this.#afterReplies(id, replies)));
    return next;
  }

  #afterRequest(id: number, request: number): number {
    const all = this.#all[id] ?? [];
    const after = all.filter(({ response }) => response !== null).map((each) => each.request);
    return this.#enter([...all, { request, response: null, after }]);
  }

  #afterReplies(id: number, replies: Transition['replies']): number {
    const before = this.#all[id] ?? [];
    let all = before;
    for (const { request, response } of replies) {
      const place = all.findIndex((each) => each.request === request && each.response === null);
      const call = all[place];
      if (call !== undefined) all = all.with(place, { ...call, response });
    }
    return all === before ? id : this.#enter(all);
  }

  #enter(all: readonly Call[]): number {
    const name = JSON.stringify(all);
    let id = this.#ids.get(name);
    if (id === undefined) {
      this.#ids.set(name, (id = this.#all.length));
      this.#all.push(all);
      this.#verdicts.push(this.#check(all));
    }
    return id;
  }

  /** An unknown verdict is not a violation. */
  #check(all: readonly Call[]): Violation | null {
    if (all.every(({ response }) => response === null)) return null;
    const history = historyOf(all, this.#requests);
    for (const checker of this.#checkers) {
      const { valid, reason = 'no reason given' } = checker.check(history);
      if (valid === false) return violationOf(checker.name, reason);
    }
    return null;
  }
}

/** Converts to an ordinary history, with one process per request. */
function historyOf(all: readonly Call[], requests: readonly Request[]): History {
  const history: Operation[] = [];
  const open = new Map(all.map((call) => [call.request, call]));
  const add = (process: number, type: Operation['type'], value: Operation['value'], error?: string): void => {
    const { f, key } = requests[process] ?? { f: '' };
    const index = history.length;
    const more = { ...(key === undefined ? {} : { key }), ...(error === undefined ? {} : { error }) };
    history.push({ index, process, type, f, value, time: index * 1000, ...more });
  };
  const end = (process: number): void => {
    const request = requests[process];
    const call = open.get(process);
    if (request === undefined || call === undefined) return;
    open.delete(process);
    const { response } = call;
    if (response === null) return;
    const { type, value, error } = completionOf(request, response);
    add(process, type, value, error);
  };
  for (const { request, after } of all) {
    after.forEach(end);
    add(request, 'invoke', requests[request]?.value ?? null);
  }
  for (const process of [...open.keys()]) end(process);
  return history;
}
