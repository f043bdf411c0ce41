/** Reads the event of a trace record of the kind `file`. */

import { fieldsOf } from '../../src/core/json.ts';
import type { ProgramEvent } from '../../src/core/program-event.ts';
import type { TraceRecord } from '../../src/store/run.ts';

export function eventOf({ kind, detail }: TraceRecord): ProgramEvent | undefined {
  const { verb, file = '' } = fieldsOf(detail);
  return kind === 'file' && typeof verb === 'string' && typeof file === 'string' ? (detail as ProgramEvent) : undefined;
}
