/** A script: faults and waits in a fixed order. It is chosen like a fault, and then is the run's whole schedule. */

import { UsageError } from '../../src/core/errors.ts';
import type { FaultKind, FaultScript } from '../fault.ts';

/**
 * Makes a script. Export it as `fault`, or list it in `survives`, and name it alone in `--faults`. Its faults are recorded,
 * measured and shrunk like any others.
 * @see docs/guides/jepsen.md#a-nemesis
 */
export function faultScript(script: FaultScript): FaultKind {
  const { name, description = 'follows a script' } = script;
  const refuse = (): never => {
    throw new UsageError(`${name} is a script, which only the commands can play: inject its faults one by one`);
  };
  return { name, description, colour: '#5b7f95', needs: [], script, shapes: () => [], draw: refuse, apply: refuse };
}
