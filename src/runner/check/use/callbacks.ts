/** Lists the functions of the user's definition that nothing has called, such as a mock that got no request. */

import { useCheck, type Check } from '../../../../checkers/checks.ts';
import type { DefinitionUse } from '../../../cluster/cluster.ts';
import { isCalledInEachRun } from '../../resolve/declarations.ts';
import type { FinishedRun } from '../finished-run.ts';

export function callbackChecks({ underTest: { system } }: FinishedRun, { callbacks }: DefinitionUse): readonly Check[] {
  // A needed server has functions for each kind of cluster, and a run uses one set of them.
  const mocks = Object.entries(system.needs ?? {}).flatMap(([host, needed]) =>
    typeof needed === 'function' ? `needs.${host}` : [],
  );
  const isExpected = (path: string): boolean =>
    mocks.includes(path) || isCalledInEachRun(path.replace(/^roles\.[^.]+\./, ''));
  return [...callbacks]
    .filter(([path]) => isExpected(path))
    .map(([path, isUsed]) => useCheck('callback', path, isUsed ? null : 'in the definition, but never called'));
}
