import { expect } from 'vitest';
import { validSubject } from '../../src/history/violation-subject.ts';
import type { ViolationReport } from '../../src/definitions/protocol.ts';

/** The sentence of a bundled invariant's violation, which must also state its subject. */
export function reasonOf(violation: ViolationReport | string | null = null): string | null {
  if (violation === null) return null;
  expect(validSubject(violation), JSON.stringify(violation)).toBeDefined();
  return (violation as ViolationReport).reason;
}
