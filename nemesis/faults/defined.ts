/** The faults of a definition's `faultCommands`. A schedule stores their names, and the cluster knows what they run. */

import { faultActionsOf, type FaultAction, type HasFaultCommands } from '../../src/definitions/fault-commands.ts';
import { actionFault } from './command.ts';
import type { FaultKind } from '../fault.ts';

function definedFault(name: string, action: FaultAction): FaultKind {
  const {
    description = 'runs commands of the definition',
    shapes,
    request,
    stop,
    actsAs,
    changesQuorum = false,
  } = action;
  return actionFault({
    name,
    description,
    changesQuorum,
    ...(actsAs && { actsAs }),
    ...(shapes === undefined ? {} : { shapes }),
    needs: request !== undefined && stop === undefined ? [] : ['commands'],
    hasStop: stop !== undefined,
    async begin(target, node) {
      const { answer, release } = await target.hold({ kind: 'command', node, name });
      return { started: answer.started, stop: () => release().then(answer.stop) };
    },
  });
}

export const definedFaults = (system: HasFaultCommands): readonly FaultKind[] =>
  Object.entries(faultActionsOf(system)).map(([name, action]) => definedFault(name, action));
