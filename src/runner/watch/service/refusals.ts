/** Says what the rule of service can't judge in a workload that declares no `refusals`. */

import type { Verdict } from '../../../../checkers/verdict.ts';
import { count } from '../../../history/format.ts';
import type { Operation } from '../../../history/operation.ts';
import { isUndeclared } from '../../../workloads/declared.ts';
import type { Workload } from '../../../workloads/workload.ts';

/** Fewer refusals at the end of a run may be those of its last restart. */
const callsMin = 10;

export class UndeclaredRefusals {
  readonly #applies: boolean;
  /** By operation, its refusals since its last success or the last fault. */
  readonly #latest = new Map<string, { readonly error: string; readonly calls: number }>();

  constructor(workload: Workload) {
    this.#applies = isUndeclared(workload) && workload.refusals === undefined;
  }

  /** `isServed` is what the rule has made of it. */
  onCompletion({ type, f, error = 'no reason' }: Operation, isServed: boolean): void {
    if (!this.#applies) return;
    if (type === 'ok') this.#latest.delete(f);
    else if (isServed) this.#latest.set(f, { error, calls: (this.#latest.get(f)?.calls ?? 0) + 1 });
  }

  /** Null if the workload declares them, or no operation has ended the run with refusals. */
  verdict(): Verdict | null {
    const [f, last] = [...this.#latest].find(([, { calls }]) => calls >= callsMin) ?? [];
    if (last === undefined) return null;
    const reason = `the last ${count(last.calls, 'call')} of "${f}" were refused (${last.error}), so list the errors of a working system in the workload's "refusals", which may be empty`;
    return {
      valid: true,
      summary: 'The workload declares no refusals.',
      checks: [{ kind: 'checker', name: 'operations-served', isRequired: false, status: 'not-checked', reason }],
    };
  }
}
