/** The circumstances of a node's crash: whether it was starting, and what it was waiting for. */

import type { TraceRecord } from '../../src/store/run.ts';
import type { Action } from './actions.ts';

/** A request that has had no response for longer is probably a subscription, or was given up. */
const recentNs = 5e9;
const awaitedMax = 4;

/** As `src/sim/trace/tracer.ts` records it, after the crash and with the same time. */
const rejection = 'has an unhandled rejection';

function sinceStart(all: readonly Action[], node: string): readonly Action[] {
  const own = all.filter((action) => action.node === node);
  const begun = own.findLastIndex(({ kind }) => kind === 'starts');
  return own.slice(Math.max(0, begun));
}

/** Whether the node had restarted, and had got no request since. `all` ends with the crash. */
export function isRestarting(all: readonly Action[], node: string): boolean {
  const own = sinceStart(all, node);
  return own[0]?.kind === 'starts' && own.every(({ kind }) => kind !== 'gets');
}

/** The node's last requests to other servers whose responses it had not received when it crashed. */
export function awaitedBy(all: readonly Action[], node: string): readonly Action[] {
  const own = sinceStart(all, node);
  const endNs = own.at(-1)?.at.ns ?? 0;
  const isOpen = ({ answer }: Action): boolean => answer === null || answer.isLost || answer.ns > endNs;
  return own.filter((one) => one.kind === 'asks' && isOpen(one) && endNs - one.at.ns <= recentNs).slice(-awaitedMax);
}

/** The functions in the stack that Node.js has printed last, innermost first. */
function functionsIn(own: readonly Action[]): readonly string[] {
  const printed = own.findLast(({ kind }) => kind === 'logs')?.whole ?? '';
  const stack = printed.match(/(?:\n\s+at .*)+/g)?.at(-1) ?? '';
  return [...stack.matchAll(/at (?:async )?([^\s()]+) \((?!node:)/g)].flatMap(([, name]) => name ?? []);
}

/** Sentences about the crash, for what the trace proves. */
export function describeCrash(
  all: readonly Action[],
  node: string,
  records: readonly TraceRecord[],
): readonly string[] {
  const own = sinceStart(all, node);
  if (records.some((one) => one.name === rejection && one.node === node && one.time === own.at(-1)?.at.ns)) {
    const functions = functionsIn(own).slice(-3);
    const through = functions.length === 0 ? '' : ` Its stack ends with ${functions.join(', called by ')}.`;
    return [`The error is an unhandled rejection: no code awaited or caught the promise.${through}`];
  }
  return isRestarting(all, node) ? [`${node} crashed after a restart, before it had got any request.`] : [];
}
