/** Calls the functions with which a definition observes a node. Clew polls them, and takes most errors for an unreachable node. */

import { basename } from 'node:path';
import type { ServerNode, ServerSystem } from '../../definitions/server.ts';
import { messageOf } from '../../core/errors.ts';
import { InputError, isInputError } from '../../core/inputs/place.ts';
import { isFailedAssertion, nonDataIn } from '../../core/inputs/values.ts';
import type { Doubt } from '../cluster.ts';

/**
 * What is wrong at the node, in a sentence; undefined if its invariant holds. `module` has the definition. `doubts` gets
 * an error that may have meant a violation.
 */
export async function invariantAt(
  system: ServerSystem,
  node: ServerNode,
  module: string,
  doubts: Doubt[],
): Promise<string | undefined> {
  try {
    return await system.invariant?.(node);
  } catch (thrown) {
    if (isFailedAssertion(thrown)) return `an assertion failed: ${messageOf(thrown).replaceAll(/\s+/g, ' ').trim()}`;
    if (doubts.length === 0 && !isInputError(thrown) && isThrownIn(module, thrown)) {
      doubts.push({
        name: 'invariant-errors',
        reason: `"invariant" threw "${messageOf(thrown)}" at ${node.name}, which may be a violation; return a sentence for one, and throw Refused if the node can't answer`,
      });
    }
    throw thrown;
  }
}

/** An error of the network comes from a library, has a cause, or is made in the callback of a socket or a timer. */
function isThrownIn(module: string, thrown: unknown): boolean {
  if (!(thrown instanceof Error)) return typeof thrown === 'string';
  const [frame = '', caller = ''] = thrown.stack?.match(/^ +at .*/gm) ?? [];
  if (/\.emit |\.onceWrapper |Timeout\./.test(frame + caller)) return false;
  return thrown.cause === undefined && !('isRefused' in thrown) && frame.includes(`${basename(module)}:`);
}

/** Returns the result of `field` if it keeps its meaning on the way to the control process. */
export function transferable(field: string, result: unknown, module: string): unknown {
  const found = typeof result === 'number' && !Number.isFinite(result) ? String(result) : nonDataIn(result);
  if (found !== null) throw new InputError(`the definition in ${module} is wrong: "${field}" returned ${found}`);
  return result;
}
