/** A sentence that a `request` of `faultCommands` returns may describe a violation, so a `check` has to read it. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import { faultActionsOf } from '../../../definitions/fault-commands.ts';
import { isModulePath } from '../../resolve/module-path.ts';
import type { FinishedRun } from '../finished-run.ts';

export function requestChecks({ plan, underTest, faults }: FinishedRun): readonly Check[] {
  if (!isModulePath(plan.system)) return [];
  return Object.entries(faultActionsOf(underTest.system)).flatMap(([name, { request, check }]) => {
    // A single word is a server's acknowledgement, such as OK.
    const { output } = faults.commands.results.find((one) => one.name === name && /\w \w/.test(one.output)) ?? {};
    if (request === undefined || check !== undefined || output === undefined) return [];
    const reason = `its "request" returned ${JSON.stringify(output)}, which only a "check" would get; throw a Violation for a problem, or else add "check: () => undefined"`;
    return { ...useCheck('callback', `faultCommands.${name}`, reason), isRequired: true };
  });
}
