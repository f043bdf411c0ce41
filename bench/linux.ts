/**
 * Runs the seeds of a campaign with native Linux programs twice each, and prints whether their hashes agree. It also prints
 * the virtual seconds for each CPU second of Clew and the programs together, from the start of the nodes to the end of the
 * second run. It takes further seeds in place of those without faults. The exit code is 1 if a hash differs.
 *
 * npm run bench -- linux redis-sentinel --seeds 1..10 [--faults partition] [--set name=value] [--once]
 *   --length S   no trials, and runs are cut off after S seconds, without the wait for recovery
 *   --rate N     N operations per second, in runs other than trials
 *
 * npm run bench -- linux --against CHECKOUT [etcd] [zookeeper]
 *   compares the CPU time of one listed run of each with that in another checkout
 *
 * npm run bench -- linux --against CHECKOUT --scenarios examples/etcd.ts [--seconds 300] [--first-seeds 1,1001,2001]
 *   compares how many scenarios default campaigns play for each CPU second
 */

import { parseArgs } from 'node:util';
import type { Json } from '../src/definitions/protocol.ts';
import { attempt } from '../src/core/errors.ts';
import { withoutCheck } from '../src/runner/plan/rules.ts';
import { systemUnderTestOf } from '../src/runner/resolve/extensions.ts';
import { resolveFuzz } from '../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../src/search/fuzz/plan/strategy.ts';
import { forgetStarts } from '../src/sim/linux/warm-start.ts';
import { prepareAgain } from '../src/sim/programs/prepared.ts';
import type { RunPlan } from '../src/store/plan.ts';
import { compareListedRuns } from './lib/listed-runs.ts';
import { compareScenarioRates } from './lib/scenario-rate.ts';
import { cpuS } from './lib/stubs-time.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '1..10' },
    faults: { type: 'string' },
    set: { type: 'string', multiple: true, default: [] },
    once: { type: 'boolean', default: false },
    length: { type: 'string' },
    rate: { type: 'string' },
    against: { type: 'string' },
    scenarios: { type: 'string' },
    seconds: { type: 'string', default: '300' },
    'first-seeds': { type: 'string', default: '1,1001,2001' },
  },
});
const lengthMs = values.length === undefined ? null : 1000 * Number(values.length);

if (values.against !== undefined) {
  const firstSeeds = values['first-seeds'].split(',').map(Number);
  if (values.scenarios === undefined) compareListedRuns(values.against, positionals);
  else
    await compareScenarioRates(values.against, {
      definition: values.scenarios,
      seconds: Number(values.seconds),
      firstSeeds,
    });
  process.exit();
}

const isFault = ({ kind }: { readonly kind: string }): boolean => kind !== 'quiet';

/** Null if it has no fault. */
function adjusted(plan: RunPlan): RunPlan | null {
  if (plan.course.kind !== 'drawn' || plan.course.trials !== undefined) return plan;
  const course = { ...plan.course, rate: Number(values.rate ?? plan.course.rate) };
  if (lengthMs === null) return course.schedule.some(isFault) ? { ...plan, course } : null;
  const schedule = course.schedule
    .filter(({ atMs }) => atMs < lengthMs)
    .map((fault) => ({ ...fault, forMs: Math.min(fault.forMs, lengthMs - fault.atMs) }));
  // Scenarios and the final restart would go on after the schedule.
  const { reactive: _reactive, scenarios: _scenarios, ...timed } = course;
  return schedule.some(isFault)
    ? {
        ...withoutCheck(plan, 'final-restart'),
        progress: null,
        course: { ...timed, nemesis: 'timed', schedule, lasting: [] },
      }
    : null;
}

const settings = Object.fromEntries(
  values.set.map((pair) => {
    const [name = '', text = ''] = pair.split('=');
    return [name, attempt(() => JSON.parse(text) as Json, text)] as const;
  }),
);
const faults = values.faults === undefined ? {} : { faults: values.faults.split(',') };
const { requested } = await resolveFuzz({
  system: positionals[0] ?? 'redis-sentinel',
  seeds: values.seeds,
  settings,
  ...faults,
});
const draw = await drawFor(lengthMs === null ? requested : { ...requested, trials: 'none' });
const total = { seeds: 0, same: 0, virtualS: 0, cpuS: 0, operations: 0, faults: 0 };
for (let seed = requested.firstSeed; total.seeds <= requested.lastSeed - requested.firstSeed; seed++) {
  const plan = adjusted(draw(seed));
  if (seed > 10 * requested.lastSeed + 100) throw new Error(`${requested.system} has no runs with faults`);
  if (plan === null) continue;
  const underTest = await systemUnderTestOf(plan);
  const first = values.once ? null : await simulate(plan, underTest);
  if (first !== null) prepareAgain();
  const before = await cpuS();
  const start = { ms: 0 };
  const outcome = await simulate(plan, underTest, {
    onEvent: ({ at }, atMs) => void (start.ms = at - atMs),
  });
  const { hash, lastedMs, failures, unknown, history } = outcome;
  // A process that is kept for warm starts would never pass on its CPU time.
  forgetStarts();
  const [virtualS, tookS] = [(start.ms + lastedMs) / 1000, (await cpuS()) - before];
  // Some runs of trials only overlap calls.
  if (outcome.injected().length === 0 && (first?.hash ?? hash) === hash) continue;
  const operations = history.filter(({ type, process }) => type === 'ok' && process !== 'nemesis').length;
  total.seeds++;
  total.same += Number(first?.hash === hash);
  total.virtualS += virtualS;
  total.cpuS += tookS;
  total.operations += operations;
  total.faults += outcome.injected().length;
  const twice = first === null ? '' : first.hash === hash ? ' same' : ' DIFFERS';
  const work = `${operations} operations ok, ${outcome.injected().length} faults`;
  const times = `${virtualS.toFixed(1)} virtual s (${(start.ms / 1000).toFixed(1)} to start) in ${tookS.toFixed(1)} CPU s`;
  console.log(`seed ${seed}: ${hash}${twice}, ${work}, ${times}, ${failures[0]?.reason ?? unknown ?? 'valid'}`);
}
console.log(
  `in all: ${total.operations} operations ok, ${total.faults} faults, ${total.virtualS.toFixed(0)} virtual s`,
);
if (!values.once) console.log(`the same hash twice: ${total.same} of ${total.seeds} seeds`);
console.log(`${(total.virtualS / total.cpuS).toFixed(1)} virtual seconds for each CPU second`);
if (!values.once && total.same < total.seeds) process.exitCode = 1;
