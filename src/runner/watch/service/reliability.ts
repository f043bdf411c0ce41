/** Finds the nodes that go on failing a large share of their calls after the faults. Each success ends an outage, so no limit sees those. */

import { inOneLine } from '../../../history/error-kind.ts';
import type { Verdict } from '../../../../checkers/verdict.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { Attempt, Row } from './table.ts';

/** A warning needs this share of failures, and this many times the share before the first fault. */
const unreliable = { share: 0.25, growth: 3 } as const;

interface Counts {
  served: number;
  /** Only those after the first success count, since an outage is no matter of this check. */
  failed: number;
}

export interface Sample {
  readonly node: NodeId;
  readonly operation: string;
  readonly calls: number;
  readonly errors: readonly string[];
}

export class ReliabilityWatch {
  /** Of the first node that was found unreliable. */
  #warning: string | undefined;
  /** By the row of an operation at a node, since the latest fault. */
  #counts = new Map<Row, Counts>();
  #beforeFaults: ReadonlyMap<Row, Counts> | undefined;

  onCompletion({ rows: [, row], isServed }: Attempt): void {
    if (row === undefined) return;
    const counts = this.#counts.get(row);
    if (isServed !== true) {
      if (counts !== undefined) counts.failed++;
    } else if (counts === undefined) this.#counts.set(row, { served: 1, failed: 0 });
    else counts.served++;
  }

  onFault(): void {
    this.#beforeFaults ??= this.#counts;
    this.#counts = new Map();
  }

  /** For each node that has failed `failures` calls although it serves, the operation that has failed most. */
  suspects(failures: number): readonly Pick<Sample, 'node' | 'operation'>[] {
    if (this.#beforeFaults === undefined || this.#warning !== undefined) return [];
    return [...Map.groupBy(this.#counts, ([{ scope }]) => scope.node ?? '')].flatMap(([node, rows]) => {
      const [worst] = rows.toSorted(([, a], [, b]) => b.failed - a.failed);
      const failed = rows.reduce((sum, [, counts]) => sum + counts.failed, 0);
      const share = failed / rows.reduce((sum, [, counts]) => sum + counts.served + counts.failed, 0);
      const isSuspect = failed >= failures && this.#isUnusual(node, 2 * share);
      return isSuspect ? { node, operation: worst?.[0].scope.operation ?? '' } : [];
    });
  }

  /** A node that has failed all calls of the sample is in an outage. */
  onSample({ node, operation, calls, errors }: Sample): void {
    if (errors.length === calls || !this.#isUnusual(node, errors.length / calls)) return;
    this.#warning ??= `${node} keeps failing calls without a fault: ${errors.length} of ${calls} calls of "${operation}" in new sessions, the last with: ${inOneLine(errors.at(-1) ?? '')}.`;
  }

  /** Null if there is nothing to warn of. */
  verdict(): Verdict | null {
    const warning = this.#warning;
    return warning === undefined ? null : { valid: true, summary: 'A node serves only some of its calls.', warning };
  }

  #isUnusual(node: NodeId, share: number): boolean {
    const before = [...(this.#beforeFaults ?? [])].flatMap(([{ scope }, counts]) =>
      scope.node === node ? counts : [],
    );
    const usual = Math.max(0, ...before.map(({ served, failed }) => failed / (served + failed)));
    return share >= Math.max(unreliable.share, unreliable.growth * usual);
  }
}
