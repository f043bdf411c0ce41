/** What the runner and reports know of the workload that runs the tests of a compose project. */

import { fieldsOf, type Json } from './json.ts';

export const testsWorkload = 'test-commands';

/** Whether the invocation starts a test command. Unlike any other operation, one that fails may have changed data. */
export const isTestCommand = ({ value }: { readonly value: Json }): boolean =>
  typeof fieldsOf(value)['CLEW_SEED'] === 'number';

interface Invocation {
  readonly f: string;
  readonly key?: string;
  readonly value: Json;
}

/** Groups calls for a table: by operation, or by command if they are test commands. Clew's own `reach` is then left out. */
export function groupCalls<Call extends { readonly invocation: Invocation }>(
  calls: readonly Call[],
): ReadonlyMap<string, readonly Call[]> {
  const commands = calls.filter(({ invocation }) => isTestCommand(invocation));
  if (commands.length === 0) return Map.groupBy(calls, ({ invocation }) => invocation.f);
  return Map.groupBy(commands, ({ invocation: { f, key = f } }) => key);
}
