/** Decides whether the model allows some order of a set of calls. */

import type { TimedCall } from './done.ts';
import { orderSearch, type OrderSearch } from './order.ts';
import { inModelEnvironment, transitionTable, type TransitionTable } from './transitions.ts';

/** The memoised transitions of the model, which searches share. */
export interface ModelTables {
  /** Treats states as equal if they differ only in the insertion order of fields, maps or sets. */
  relaxed(): TransitionTable;
  exact(): TransitionTable;
  /** The number of memoised calls. */
  size(): number;
}

/** What searches have learned about the model class, shared between all keys. */
export interface ModelFacts {
  /** Operations that are known to change the state. */
  readonly changing: Set<string>;
  /** For each operation, how often it was checked for determinism. */
  readonly determinismChecks: Map<string, number>;
}

/** Both tables are created on first use. */
export function modelTables(init: object, { determinismChecks }: ModelFacts): ModelTables {
  let relaxed: TransitionTable | null = null;
  let exact: TransitionTable | null = null;
  return {
    relaxed: () => (relaxed ??= transitionTable(init, true, determinismChecks)),
    exact: () => (exact ??= transitionTable(init, false, determinismChecks)),
    size: () => (relaxed?.size() ?? 0) + (exact?.size() ?? 0),
  };
}

export function searchOf(table: TransitionTable, calls: readonly TimedCall[], { changing }: ModelFacts): OrderSearch {
  const sorted = [...calls].sort((a, b) => a.from - b.from);
  const search = orderSearch(table, sorted, changing);
  return { ...search, advance: (stop) => inModelEnvironment(table, () => search.advance(stop)) };
}

export type Decision = Pick<OrderSearch, 'advance' | 'explainedUntil'>;

/**
 * Searches with relaxed state equality first, since insertion order rarely matters to a model. An order found that way
 * is valid. If there is none, searches again with exact equality.
 */
export function decisionOf(tables: ModelTables, calls: readonly TimedCall[], facts: ModelFacts): Decision {
  let search: OrderSearch | null = null;
  let isExact = false;
  return {
    explainedUntil: () => search?.explainedUntil() ?? -Infinity,
    advance(stop) {
      const answer = (search ??= searchOf(tables.relaxed(), calls, facts)).advance(stop);
      if (answer !== 'none' || isExact || !tables.relaxed().isRelaxed()) return answer;
      isExact = true;
      search = searchOf(tables.exact(), calls, facts);
      return search.advance(stop);
    },
  };
}
