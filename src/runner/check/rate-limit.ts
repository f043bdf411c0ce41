/** Says when Clew, and not the system under test, has limited the rate of a test on a real cluster. */

import type { Verdict } from '../../../checkers/verdict.ts';
import { number } from '../../history/format.ts';

export interface HarnessLoad {
  /** Operations a second; 0 for as many as possible. */
  readonly requestedRate: number;
  readonly operations: number;
  readonly elapsedMs: number;
  /** How long each event loop has waited. Null without a client process, or if that did not respond. */
  readonly idleMs: { readonly control: number; readonly clients: number | null };
}

/** The two processes also wait for each other, so neither is always busy when they are the limit. */
const saturatedShare = 0.7;
const reachedShare = 0.9;
/** A shorter run mostly loads and compiles code. */
const elapsedMinMs = 2000;

/** A valid verdict with a warning. Null if the run reached its rate, or Clew had time to spare. */
export function rateVerdict({ requestedRate, operations, elapsedMs, idleMs }: HarnessLoad): Verdict | null {
  const rate = (1000 * operations) / elapsedMs;
  if (elapsedMs < elapsedMinMs || (requestedRate > 0 && rate >= reachedShare * requestedRate)) return null;
  const control = 1 - idleMs.control / elapsedMs;
  const clients = 1 - (idleMs.clients ?? elapsedMs) / elapsedMs;
  // With few calls in flight the two take turns, and their times add up.
  if (Math.max(control, clients) < saturatedShare && control + clients < 1) return null;
  const ofClients = idleMs.clients === null ? '' : `, and that of the clients ${Math.round(100 * clients)} %`;
  const summary = `Clew limited the rate to ${number(Math.round(rate))} operations a second: its main process was busy ${Math.round(100 * control)} % of the time${ofClients}.`;
  return {
    valid: true,
    summary,
    warning: `${summary} The system may be faster, and the latencies include waits in Clew.`,
  };
}
