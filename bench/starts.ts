/**
 * What it costs to start a simulated service again, in CPU time of all threads, under the memory limits of a campaign's worker. The first
 * start does not count: it compiles the program.
 *
 * `npm run bench -- starts ./examples/services/tickets.clew.ts [starts]`
 */

import { resolve } from 'node:path';
import { isMainThread, Worker } from 'node:worker_threads';
import { resourceLimits } from '../src/search/fuzz/execute/pool.ts';
import { importModule } from '../src/runner/resolve/load-module.ts';
import { play } from '../src/search/scenario/play.ts';
import type { ServerSystem } from '../systems/server.ts';
import { median } from './lib/performance-page.ts';

const [module = './examples/services/tickets.clew.ts', count = '40'] = process.argv.slice(2);
if (isMainThread) new Worker(new URL(import.meta.url), { argv: process.argv.slice(2), resourceLimits });
else await measure(resolve(module), Number(count));

async function measure(path: string, starts: number): Promise<void> {
  const { system } = (await importModule(path)) as { readonly system: ServerSystem };
  const costs: number[] = [];
  await play({ system, nodes: 3, module: path }, async (t) => {
    await t.runFor('3s');
    for (let i = 0; i < starts; i++) {
      t.crash(1);
      await t.runFor('100ms');
      const before = process.cpuUsage();
      await t.restart(1);
      const { user, system } = process.cpuUsage(before);
      costs.push((user + system) / 1000);
      await t.runFor('500ms');
    }
  });
  const mean = costs.reduce((sum, cost) => sum + cost, 0) / starts;
  const slow = costs.filter((cost) => cost > 50).length;
  console.log(
    `a start took ${median(costs).toFixed(0)} ms of CPU time (median), ${mean.toFixed(0)} ms on average; ${slow} of ${starts} over 50 ms`,
  );
}
