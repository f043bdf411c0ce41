/**
 * `verdicts.ts BUG FIRST_SEED COUNT [planted]` prints the verdicts on random histories of the data that this bug concerns, without
 * and with confirmation. The bug is planted while its file is loaded.
 */

import { registerHooks } from 'node:module';
import { listOf } from '../../src/core/json.ts';
import { random, type Random } from '../../src/core/random.ts';
import type { History } from '../../src/history/operation.ts';
import type { Shape } from '../../test/checkers/random-history.ts';
import { bugs, type Bug } from './bugs.ts';

const [index, firstSeed, count, planted] = process.argv.slice(2);
const { data, file, right, wrong } = bugs[Number(index)] as Bug;
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (planted === undefined || !url.endsWith(`/linearizability/${file}`)) return loaded;
    const source = Buffer.from(loaded.source as Uint8Array).toString();
    if (!source.includes(right)) throw new Error(`${file} no longer has "${right}": update bugs.ts`);
    return { ...loaded, source: source.replace(right, wrong) };
  },
});
const { checkLinearizable } = await import('../../checkers/linearizability/linearizable.ts');
const { models } = await import('../../checkers/models/index.ts');
const { listEffect, randomHistory, randomListHistory, randomRegisterHistory, registerEffect } =
  await import('../../test/checkers/random-history.ts');
const { randomQueueHistory, randomStackHistory } = await import('../../test/checkers/linearizability/containers.ts');

function distinctValues(draw: Random, shape: Shape): History {
  let written = 0;
  const call = () => (draw.int(2) === 0 ? { f: 'read', input: null } : { f: 'write', input: written++ });
  return randomHistory(draw, shape, call, registerEffect, () => draw.int(written + 1));
}

/** A wrong read lacks the latest element. */
function growingSet(draw: Random, shape: Shape): History {
  let added = 0;
  const call = () => (draw.int(4) === 0 ? { f: 'read', input: null } : { f: 'add', input: added++ });
  return randomHistory(draw, shape, call, listEffect, (_, output) => listOf(output).slice(0, -1));
}

const { model, historyOf } = {
  'distinct values': { model: models.register, historyOf: distinctValues },
  'repeated values': { model: models.register, historyOf: randomRegisterHistory },
  queue: { model: models['fifo-queue'], historyOf: randomQueueHistory },
  stack: { model: models.stack, historyOf: randomStackHistory },
  list: { model: models['append-list'], historyOf: randomListHistory },
  set: { model: models.set, historyOf: growingSet },
}[data];

/** Most are short, and each tenth is beyond the reach of the plain search. */
const verdicts = Array.from({ length: Number(count) }, (_, i) => {
  const seed = Number(firstSeed) + i;
  const operations = seed % 10 === 9 ? 1000 : seed % 2 === 0 ? 8 : 60;
  const values = data === 'repeated values' ? 3 : operations;
  const shape = { operations, processes: 4, values, unknown: Math.min(0.15, 3 / operations), lies: 1 / operations };
  const history = historyOf(random(seed, 'confirmation'), shape);
  return [false, true].map(
    (replayWitnesses) =>
      checkLinearizable<unknown>(history, model, {
        replayWitnesses,
        evidence: replayWitnesses && planted !== undefined,
        timeBudgetMs: 2000,
      }).valid,
  );
});
console.log(JSON.stringify(verdicts));
