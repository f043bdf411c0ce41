/** What the runner and reports know of the workload that runs the tests of a compose project. */

import { fieldsOf, type Json } from './json.ts';

export const testsWorkload = 'test-commands';

/** Whether the invocation starts a test command. Unlike any other operation, one that fails may have changed data. */
export const isTestCommand = ({ value }: { readonly value: Json }): boolean =>
  typeof fieldsOf(value)['CLEW_SEED'] === 'number';
