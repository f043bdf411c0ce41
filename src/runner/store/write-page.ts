/** Writes a page, and the Vega-Lite specifications of its charts beside it. */

import { PageCharts } from '../../../reports/charts/page-charts.ts';
import { writeAtomically } from '../../store/write.ts';

/** The chart `latency` of `report.html` is stored as `report.latency.vl.json`. */
export async function writePage(path: string, render: (charts: PageCharts) => Promise<string>): Promise<void> {
  const charts = new PageCharts();
  await writeAtomically(path, await render(charts));
  for (const [name, spec] of charts.specs)
    await writeAtomically(`${path.replace(/\.html$/, '')}.${name}.vl.json`, `${JSON.stringify(spec)}\n`);
}
