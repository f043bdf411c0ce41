/**
 * How many events of a system in Go the simulator does in a second of CPU time, of all threads. The first seeds do not count: V8 compiles the
 * program meanwhile. `npm run bench -- starts` measures the start of a process.
 *
 * `npm run bench -- go [SYSTEM] [seeds]`
 */

import { resolveFuzz } from '../src/search/fuzz/resolve/campaign-options.ts';
import { simulate } from '../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../src/search/fuzz/execute/work.ts';
import { subjectOf } from '../src/runner/resolve/extensions.ts';

const [system = './examples/go/raftkv/raftkv.clew.ts', count = '12'] = process.argv.slice(2);
const draw = await drawFor((await resolveFuzz({ system })).asked);

async function measure(from: number, to: number): Promise<string> {
  const before = process.cpuUsage();
  let events = 0;
  for (let seed = from; seed <= to; seed++) {
    const plan = draw(seed);
    events += (await simulate(plan, await subjectOf(plan))).events;
  }
  const { user, system } = process.cpuUsage(before);
  const seconds = (user + system) / 1e6;
  return `seeds ${from} to ${to}: ${events} events in ${seconds.toFixed(1)} s of CPU time, ${(events / seconds).toFixed(0)} a second`;
}

console.log(`warming up, ${await measure(1, 3)}`);
console.log(await measure(4, 3 + Number(count)));
