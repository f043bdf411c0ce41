/**
 * Whether `clew explain` shows where planted bugs did their harm, of which it knows nothing. `bench/lib/planted-turn.ts` finds that out.
 *
 * `npm run bench -- explain raft paxos` takes the first failures that bench/planted-bugs.jsonl names, and needs about half a minute for each.
 * With `--clients`, runs are judged by what clients see, and not by invariants. After the bug comes what `explain` says:
 *
 * - `right`: the turn in which the bug did its harm is the step that is named, or one of the same node while it made the answer that is named.
 * - `listed`: it is among those that led there.
 * - `elsewhere`: it is neither. `explain` says `lost` or `seen` then, which does not name a cause.
 * - `wrong`: the same, though `explain` says that the answer of this step is wrong.
 * - `silent`: it names no step.
 */

import { readFileSync } from 'node:fs';
import { ofKind, parseMeasurements } from '../reports/campaign/measurements.ts';
import { explainFailure, toExplain } from '../src/search/fuzz/explain/explain.ts';
import { simulate } from '../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../src/search/fuzz/execute/work.ts';
import { subjectOf } from '../src/runner/resolve/extensions.ts';
import type { WrongStep } from '../src/store/explanation.ts';
import { plantedTurn, type Turn } from './lib/planted-turn.ts';

const isOfClients = process.argv.includes('--clients');
const seedsMax = 40;
const shrinkMs = 15_000;

/** The first short run from the seed on in which the bug shows; null where none of some seeds has one. */
async function failingPlan(system: string, mutant: string, seed: number) {
  const seeds = { firstSeed: seed, lastSeed: seed + seedsMax - 1 };
  const asked = { workload: null, nodes: null, faults: null, settings: {}, beyondBudget: false, ...seeds };
  const draw = await drawFor({ system, mutant, ...asked, ...(isOfClients ? { without: ['invariants'] } : {}) });
  for (let next = seed; next <= seeds.lastSeed; next++) {
    const plan = draw(next);
    const subject = await subjectOf(plan);
    if ((await simulate(plan, subject)).failures.length === 0) continue;
    return { subject, ...(await toExplain(plan, subject, shrinkMs, () => undefined)) };
  }
  return null;
}

const roundMs = 0.1;

function resultOf(step: WrongStep | null, { node, atMs }: Turn): string {
  if (step === null) return 'silent';
  const isThen = (ms: number): boolean => Math.abs(ms - atMs) < roundMs;
  const asked = step.ledTo.find(
    (line) => step.kind !== 'seen' && line.includes(` ms  ${node} receives a request from p`),
  );
  const isMeanwhile = asked !== undefined && atMs > Number.parseFloat(asked) && atMs < step.atMs;
  if (step.node === node && (isThen(step.atMs) || isMeanwhile)) return 'right';
  // `360.1 ms  n4 receives from n5: append 1:1, t1`
  if (step.ledTo.some((line) => isThen(Number.parseFloat(line)) && line.includes(` ms  ${node} `))) return 'listed';
  return step.kind === 'wrong' ? 'wrong' : 'elsewhere';
}

const record = readFileSync(new URL('../bench/planted-bugs.jsonl', import.meta.url), 'utf8');
const mutants = ofKind(parseMeasurements(record), 'mutant');
const counts = new Map<string, number>();
for (const system of process.argv.slice(2).filter((word) => !word.startsWith('--'))) {
  for (const { name: mutant, seed } of mutants.filter((one) => one.system === system)) {
    if (seed === null) continue;
    const found = await failingPlan(system, mutant, seed);
    if (found === null) {
      console.log(`${system} ${mutant}: no run fails`);
      continue;
    }
    const { plan, subject, failure } = found;
    const { step = null } = await explainFailure(plan, subject, failure, { futures: 1, budgetMs: 0, now: () => 0 });
    const turn = await plantedTurn(plan, failure);
    const result = turn === null ? 'not known' : resultOf(step, turn);
    counts.set(result, (counts.get(result) ?? 0) + 1);
    const said = step === null ? 'nothing' : `${step.kind}, ${step.atMs.toFixed(1)} ms ${step.text}`;
    const truth = turn === null ? '' : `; the bug: ${turn.atMs.toFixed(1)} ms ${turn.node}`;
    console.log(`${system} ${mutant}: ${result} (${said}${truth})`);
  }
}
console.log([...counts].map(([result, count]) => `${count} ${result}`).join(', '));
