/** For `--transform`: leaves out pings, and corrects the clock of one file. */

import type { ParsedOperation, TransformOperation } from 'clew';

const earlier = (operation: ParsedOperation): ParsedOperation => ({ ...operation, time: Number(operation.time) - 1000 });

const transform: TransformOperation = (operation, { file }) => {
  if (operation.f === 'ping') return null;
  return file.endsWith('east.jsonl') ? earlier(operation) : operation;
};

export default transform;
