/** Histories of a service without a model, written as a list of spans. */

import type { Json } from '../../../../src/core/json.ts';
import type { Operation } from '../../../../src/history/operation.ts';
import { resetName } from '../../../../src/workloads/service/resets.ts';

/** What happens from one millisecond to another: a call on a key, a reset, or a fault of that kind. A number as the response is the status of an error. */
export type Span = readonly [what: string, fromMs: number, toMs: number, response?: Json];

function eventsOf([what, fromMs, toMs, response = { answer: 1 }]: Span, id: number): readonly object[] {
  const [f = '', key] = what.replace('reset', resetName).split(' ');
  if (key === undefined && f !== resetName)
    return Object.entries({ start: fromMs, stop: toMs }).flatMap(([verb, ms]) =>
      ['invoke', 'info'].map((type) => ({
        process: 'nemesis',
        type,
        f: `${verb}-${f}`,
        value: { id },
        time: ms * 1e6,
      })),
    );
  const call = { process: id, f, key };
  const result =
    typeof response === 'number'
      ? { type: 'info', value: null, error: `${response}` }
      : { type: 'ok', value: response };
  return [
    { ...call, type: 'invoke', value: { n: id + 1, args: [], user: 'user1' }, time: fromMs * 1e6 },
    { ...call, ...result, time: toMs * 1e6 },
  ];
}

export const historyOf = (...spans: readonly Span[]): readonly Operation[] =>
  (spans.flatMap(eventsOf) as Operation[]).sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
