/**
 * What the charts of a report cost: the CPU time to load Vega and draw them, beside that of the rest of the page.
 *
 *     npm run bench -- charts [RUN]
 */

import { enableCompileCache } from 'node:module';
import { PageCharts } from '../reports/charts/page-charts.ts';
import { forReport } from '../reports/run/evidence.ts';
import { renderReport } from '../reports/run/page.ts';
import { readRun } from '../src/store/read.ts';

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

class TimedCharts extends PageCharts {
  seconds = 0;

  override async drawInto(page: string): Promise<string> {
    const before = cpuSeconds();
    const drawn = await super.drawInto(page);
    this.seconds = cpuSeconds() - before;
    return drawn;
  }
}

// As Clew's launcher does.
enableCompileCache();
const charts = new TimedCharts();
const start = cpuSeconds();
await renderReport(await readRun(process.argv[2] ?? 'store/latest', forReport), charts);
const rest = cpuSeconds() - start - charts.seconds;
console.log(`${[...charts.specs.keys()].join(', ')}: ${charts.seconds.toFixed(2)} CPU s`);
console.log(`the rest of the report: ${rest.toFixed(2)} CPU s; ratio ${(charts.seconds / rest).toFixed(2)}`);
