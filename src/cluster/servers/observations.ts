/** Calls the functions with which a definition observes a node. Clew polls them, and takes most errors for an unreachable node. */

import { basename } from 'node:path';
import type { ServerNode, ServerSystem } from '../../definitions/server.ts';
import { messageOf } from '../../core/errors.ts';
import { InputError, isInputError } from '../../core/inputs/place.ts';
import { isFailedAssertion, nonDataIn } from '../../core/inputs/values.ts';
import { warnings, warnOnce } from '../../core/inputs/warnings.ts';

const invariantKey = (module: string): string => `${module} invariant`;

/** Set once the invariant of this definition has thrown an error that may have meant a violation. */
export const warningOfInvariant = (module: string): string | undefined => warnings.get(invariantKey(module));

/** What is wrong at the node, in a sentence; undefined if its invariant holds. `module` has the definition. */
export async function invariantAt(system: ServerSystem, node: ServerNode, module: string): Promise<string | undefined> {
  try {
    return await system.invariant?.(node);
  } catch (thrown) {
    if (isFailedAssertion(thrown)) return `an assertion failed: ${messageOf(thrown).replaceAll(/\s+/g, ' ').trim()}`;
    if (!isInputError(thrown) && isThrownIn(module, thrown)) {
      const advice = 'for a violation, return a sentence or fail an assertion';
      warnOnce(
        `"invariant" threw "${messageOf(thrown)}", which counts as no response: ${advice}`,
        invariantKey(module),
      );
    }
    throw thrown;
  }
}

/** An error of the network comes from a library, or has a cause. */
function isThrownIn(module: string, thrown: unknown): boolean {
  if (!(thrown instanceof Error)) return typeof thrown === 'string';
  const [frame = ''] = /^ +at .*/m.exec(thrown.stack ?? '') ?? [];
  return thrown.cause === undefined && !('isRefused' in thrown) && frame.includes(`${basename(module)}:`);
}

/** Returns the result of `field` if it keeps its meaning on the way to the control process. */
export function transferable(field: string, result: unknown, module: string): unknown {
  const found = typeof result === 'number' && !Number.isFinite(result) ? String(result) : nonDataIn(result);
  if (found !== null) throw new InputError(`the definition in ${module} is wrong: "${field}" returned ${found}`);
  return result;
}
