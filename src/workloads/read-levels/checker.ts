/**
 * Checks reads of registers at several levels, each against its own guarantee:
 *
 * | level | guarantee | check |
 * |---|---|---|
 * | `linearizable` | the latest value | these reads and all writes fit into one order |
 * | `lease` | the latest value, as long as no clock runs much faster than another one | the same |
 * | `follower` | the latest value | the same |
 * | `stale` | a value that the key has or had | the value was written |
 *
 * A response names the level that the system provided, which may be higher than requested; that level counts. All
 * levels that guarantee the latest value must also be linearizable together.
 */

import type { DataVerdict } from '../../../checkers/data/data-checker.ts';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import type { LinearizableVerdict } from '../../../checkers/linearizability/verdict.ts';
import { register } from '../../../checkers/models/register.ts';
import type { DescribedChecker } from '../../../checkers/verdict.ts';
import type { History } from '../../history/operation.ts';
import { pairs } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import {
  fromNowhere,
  placedLevels,
  plain,
  readsByLevel,
  verdictOnLevels,
  type PlacedLevel,
} from '../levels/checker.ts';
import { ofRun } from '../../history/columns.ts';
import { columnsOf } from '../../history/columns-builder.ts';

export interface ReadLevelsVerdict extends Omit<DataVerdict, 'counts'> {
  /** The number of successful reads, by the level that the system provided. */
  readonly reads: Readonly<Record<string, number>>;
  /** Levels whose reads violate their guarantee on their own. */
  readonly broken: readonly string[];
  /** Absent in campaigns, whose time budget is too small. */
  readonly placed?: readonly PlacedLevel[];
}

export function leveledReads(timeBudgetMs: number): DescribedChecker<ReadLevelsVerdict> {
  /** Whether the writes and the reads of these levels fit into one order. */
  const check = (history: History, levels: readonly string[]): LinearizableVerdict =>
    checkLinearizable(ofRun(columnsOf(plain(history, (_read, level) => levels.includes(level)))), register, {
      timeBudgetMs,
    });
  return {
    name: 'read-levels',
    description: 'reads of the latest value that no order of the writes explains, and values that were never written',
    check(history) {
      const operations = pairs(history);
      const reads = readsByLevel(operations);
      const latest = Object.keys(reads).filter((level) => level !== 'stale');
      // Where all of them fit into one order, those of each level do.
      const together = check(history, latest);
      const alone = together.valid === false ? latest.map((level) => ({ level, order: check(history, [level]) })) : [];
      const broken = alone.filter(({ order }) => order.valid === false);
      const [first] = broken;
      const wrong = first === undefined ? [together] : broken.map(({ order }) => order);
      const findings = [...wrong.flatMap((order) => order.findings), ...fromNowhere(operations)];
      const evidence = { reads, broken: broken.map(({ level }) => level) };
      const verdict = verdictOnLevels(together, findings, evidence, timeBudgetMs, (placeMs) =>
        placedLevels(history, new Set(), placeMs, Object.keys(reads)),
      );
      return first === undefined
        ? verdict
        : { ...verdict, reason: `at the level ${first.level}, ${first.order.reason ?? ''}` };
    },
    summary({ reads, placed = [] }) {
      const { stale = 0, ...others } = reads;
      const parts = Object.entries(others).map(([level, number]) => `${number} ${level}`);
      const found = placed.map(({ level, models }) => `${level}: ${models.join(' and ')}`);
      const models = found.length === 0 ? '' : ` Models that the reads satisfy: ${found.join('; ')}.`;
      return `Reads of the latest value (${parts.join(', ') || 'none'}) fit into one order; ${count(stale, 'stale read')} returned only values that had been written.${models}`;
    },
  };
}
