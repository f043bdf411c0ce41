/** Tells which runs need no masking, without loading the masker. */

import type { TestRecord } from '../../store/run.ts';
import { isModulePath } from '../resolve/module-path.ts';

/** Bundled protocols, workloads and faults read no variable or file of the user's. */
export function mayHaveSecrets({ system, rules, promise, ownWorkload, faultModules }: TestRecord): boolean {
  const isProtocol = rules !== undefined && promise === undefined;
  return !isProtocol || isModulePath(system) || ownWorkload !== undefined || faultModules !== undefined;
}
