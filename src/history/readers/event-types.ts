/** The types of a history's lines as numbers, which is how the readers pass them on. */

import type { OperationType } from '../operation.ts';

/** `types.indexOf` is the number of a type. */
export const types: readonly OperationType[] = ['invoke', 'ok', 'fail', 'info'];
export const INVOKE = 0;
export const OK = 1;
export const FAIL = 2;
export const INFO = 3;
