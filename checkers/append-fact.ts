/** The anomalies that reads of an append-only list can show. */

import { formatValue } from '../src/core/json.ts';
import type { Json } from '../src/history/operation.ts';
import type { Finding } from './finding.ts';

/** Operations are named by the index of their invocation. */
export type AppendFact =
  /** A read shows `element` more often than it was appended. */
  | { readonly kind: 'duplicate'; readonly key: string | null; readonly element: Json; readonly read: number }
  /** `append` was acknowledged before `read` was invoked, and `read` does not show it. */
  | {
      readonly kind: 'lost';
      readonly key: string | null;
      readonly element: Json;
      readonly read: number;
      readonly append: number;
      /** The last read of the list, if it shows the element. */
      readonly shownBy?: number;
    }
  /** A read shows an element whose append failed, was invoked after the read completed, or does not exist (null). */
  | {
      readonly kind: 'unexpected';
      readonly key: string | null;
      readonly element: Json;
      readonly read: number;
      readonly append: number | null;
    }
  /** Two reads of which neither is a prefix of the other; `position` is the first, from 0, at which they differ. */
  | {
      readonly kind: 'diverged';
      readonly key: string | null;
      readonly read: number;
      readonly other: number;
      readonly position: number;
    }
  /** A read returned a value that is not a list. */
  | { readonly kind: 'malformed'; readonly key: string | null; readonly read: number };

export function findingOf(fact: AppendFact): Finding & Pick<AppendFact, 'kind'> {
  const finding = { kind: fact.kind, reason: sentence(fact), key: fact.key };
  // Nothing was wrong until the later of the two reads.
  if (fact.kind === 'diverged' && fact.other > fact.read)
    return { ...finding, operation: fact.other, others: [fact.read] };
  const other = 'append' in fact ? fact.append : 'other' in fact ? fact.other : null;
  return { ...finding, operation: fact.read, others: other === null ? [] : [other] };
}

function sentence(fact: AppendFact): string {
  const list = fact.key === null ? 'the list' : `list ${fact.key}`;
  switch (fact.kind) {
    case 'duplicate':
      return `${formatValue(fact.element)} is in ${list} more often than it was appended (operation ${fact.read})`;
    case 'lost':
      return (
        `${formatValue(fact.element)} was acknowledged (operation ${fact.append}) ` +
        `and is missing from ${list} in a later read (operation ${fact.read})` +
        (fact.shownBy === undefined
          ? ''
          : `; that read was stale, since the last one has it (operation ${fact.shownBy})`)
      );
    case 'unexpected':
      return fact.append === null
        ? `${formatValue(fact.element)} is in ${list} and was never appended (operation ${fact.read})`
        : `${formatValue(fact.element)} is in ${list} (operation ${fact.read}) though its append ` +
            `(operation ${fact.append}) had failed or was not yet invoked`;
    case 'diverged':
      return (
        `two reads of ${list} (operations ${fact.other} and ${fact.read}) ` + `differ at position ${fact.position + 1}`
      );
    case 'malformed':
      return `a read of ${list} returned a value that is not a list (operation ${fact.read})`;
  }
}
