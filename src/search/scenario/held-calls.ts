/** `t.holdCall`: stops a call of a service at one of its steps. */

import type { CallHold } from '../../cluster/faults.ts';
import { UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { Duration } from './duration.ts';
import type { ScenarioContext } from './context.ts';

/** A hold in force. */
export interface HeldCall {
  /**
   * Lets time pass until the step is reached, for at most `within` (default 10 s). `before` says what waits, and `at`
   * is the source line that led to it, such as `tickets.ts:40`.
   */
  reached(within?: Duration): Promise<{ readonly before: string; readonly at?: string }>;
  /** Ends the hold, and lets the call go on. */
  release(): void;
}

/** A reply has the text of its request, and would match a pattern that the request has passed before the hold. */
function holdFor(step: number | string | RegExp): CallHold {
  if (typeof step === 'number') {
    if (!Number.isInteger(step) || step < 1) throw new UsageError(`t.holdCall(${step}): steps count from 1`);
    return { step };
  }
  const has = (text: string): boolean => (typeof step === 'string' ? text.includes(step) : text.search(step) >= 0);
  return { matches: (text, { kind }) => (kind === 'request' || kind === 'file') && has(text) };
}

export function callHolder(context: ScenarioContext): (step: number | string | RegExp) => HeldCall {
  const { holdCalls, calls } = context.cluster.faults;
  let active: readonly CallHold[] = [];
  return (step) => {
    if (holdCalls === undefined || calls === undefined)
      throw new UsageError(`t.holdCall is for services, and ${context.system} is a protocol: use t.hold`);
    const hold = holdFor(step);
    const wanted = typeof step === 'number' ? `the next call at its step ${step}` : `the next ${String(step)}`;
    void holdCalls((active = [...active, hold]));
    return {
      async reached(within = '10s') {
        const { node, before, at } = await context.until(
          `${wanted} is held`,
          () => calls.heldBy(hold) ?? false,
          within,
        );
        context.write(node, '…', `held before ${before}${at === undefined ? '' : `, ${at}`}`);
        return { before, ...omitUndefined({ at }) };
      },
      release() {
        const held = calls.heldBy(hold);
        if (held !== null) context.write(held.node, '»', `let go: ${held.before}`);
        void holdCalls((active = active.filter((other) => other !== hold)));
      },
    };
  };
}
