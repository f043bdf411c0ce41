/** Describes what the orchestrator and the services do for a saga, for reports. */

import type { Narrated } from '../../parts/narrator.ts';
import type { Request } from '../../../src/definitions/protocol.ts';
import type { Outcome, Saga } from './orchestrator.ts';
import type { Done, Stock } from './service.ts';

const of = (saga: string, text: string): Narrated => ({ about: `saga ${saga}`, text });

export function finds(name: string, { steps, at, failure }: Saga): Narrated {
  const todo = `step ${at} (${steps[at]?.[0] ?? ''}) is to be ${failure === null ? 'done' : 'undone'}`;
  return of(name, `the orchestrator, which this node leads, finds the saga in its log: ${todo}`);
}

export function calls(name: string, { steps, at, failure }: Saga, call: string): Narrated {
  const [service = '', item = '', amount = 0] = steps[at] ?? [];
  const what = failure === null ? `do step ${at}: take ${amount} of ${item}` : `undo step ${at}`;
  return of(name, `the orchestrator asks ${service} to ${what} (call ${call})`);
}

export function notes(name: string, step: number, outcome: Outcome, error: string): Narrated {
  return of(name, `the orchestrator notes step ${step} as ${outcome}${error === '' ? '' : ` (${error})`}`);
}

export const ends = (name: string): Narrated => of(name, 'the saga is over for the orchestrator');

const unitsOf = ({ left, calls: taken }: Stock): number => Object.values(taken).reduce((a, b) => a + b, left);

/** Describes how a service handled a call. */
export function serves(service: string, { f, key = '' }: Request, call: string, before: Stock, done: Done): Narrated {
  const { stock, response } = done;
  const [had, has] = [before.calls[call], stock.calls[call]];
  const mark = (amount: number | undefined): string =>
    amount === undefined ? 'none' : amount === 0 ? '“closed, holds nothing”' : `“holds ${amount}”`;
  const record = had === has ? `still ${mark(has)}` : `${mark(had)} → ${mark(has)}`;
  const left = stock.left === before.left ? `${stock.left} left` : `${before.left} → ${stock.left} left`;
  const answer = response.type === 'ok' ? 'ok' : 'error' in response ? response.error : response.type;
  const gained = unitsOf(stock) - unitsOf(before);
  return {
    ...of(
      call.split('/')[0] ?? '',
      `${service} gets “${f} ${call}”: ${answer}, ${left} of ${key}. Its record of this call: ${record}`,
    ),
    ...(gained !== 0 && {
      flaw: `what is left and what is taken add up to ${unitsOf(stock)} now, not ${unitsOf(before)}`,
    }),
  };
}
