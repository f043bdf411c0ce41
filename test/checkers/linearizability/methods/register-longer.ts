/**
 * Tests a method on histories that are too long for brute force, and in which unassigned operations have to be
 * reassigned. It compares with the general search and replays the witness.
 */

import { expect } from 'vitest';
import { search } from '../../../../checkers/linearizability/general/search.ts';
import type { Method } from '../../../../checkers/linearizability/method.ts';
import { prefixOf, subPart, type Part } from '../../../../checkers/linearizability/part.ts';
import { replayWitness } from '../../../../checkers/linearizability/replay-witness.ts';
import { complete, type CompleteModel } from '../../../../checkers/models/model.ts';
import { formatOperation } from '../../../../src/history/writer.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { random, type Random } from '../../../../src/core/random.ts';
import { onlyPart, type Statistics, type Trial } from './judge-method.ts';
import { tell } from '../../../slow/print.ts';

/** `trial` makes the histories; of each, a prefix that ends anywhere is judged, too. */
export function judgeLonger(trial: Trial<Json>, count: number, purpose: string): Statistics {
  const model = complete(trial.model) as CompleteModel<unknown>;
  const statistics: Statistics = { valid: 0, invalid: 0, inapplicable: 0, cores: 0 };
  for (let seed = 0; seed < count; seed++) {
    const source: Random = random(seed, purpose);
    const history = trial.make(source, seed);
    const part = onlyPart(model, history);
    if (part === null) continue;
    try {
      judgeOne(model, trial.method, part, statistics);
      judgeOne(model, trial.method, prefixOf(part, source.int(history.length)), statistics);
    } catch (thrown) {
      throw new Error(`${purpose}, seed ${seed}\n${history.map(formatOperation).join('')}`, { cause: thrown });
    }
  }
  tell(`${trial.method.name}, ${purpose}`, statistics);
  return statistics;
}

function judgeOne(model: CompleteModel<unknown>, method: Method, part: Part, statistics: Statistics): void {
  const answer = method.decide(model, part);
  statistics[answer.kind]++;
  if (answer.kind === 'inapplicable') return;
  if (answer.kind === 'valid') {
    expect(replayWitness(model, part, answer.witness())).toBeNull();
    return;
  }
  expect(search(model, part).advance(() => false)).toBe('invalid');
  if (answer.core === undefined) return;
  statistics.cores++;
  expect(search(model, subPart(part, answer.core)).advance(() => false)).toBe('invalid');
}
