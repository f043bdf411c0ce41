/** The page of a campaign: its report, with all of its seeds in one picture. */

import { join } from 'node:path';
import { campaignDocument } from '../../../reports/campaign/page.ts';
import { foldOf, sectionOf } from '../../../reports/html/document.ts';
import { html } from '../../../reports/html/html.ts';
import { linksAround } from '../../../reports/ui/around.ts';
import { stateMark, describeSystem } from '../../../reports/ui/entry.ts';
import { framed } from '../../../reports/ui/frame.ts';
import { seedsGrid } from '../../../reports/ui/seeds.ts';
import { pageAt, type Site } from '../../../reports/ui/site.ts';
import { readCampaign } from '../../store/campaign.ts';
import { seedGridOf } from './seeds.ts';
import type { Found, StoreIndex } from './store-index.ts';
import { PageCharts } from '../../../reports/charts/page-charts.ts';

export async function campaignPage(campaign: Found, index: StoreIndex, site: Site): Promise<string> {
  const { directory, entry } = campaign;
  const { record, timing } = await readCampaign(directory);
  const grid = await seedGridOf(directory, record.asked);
  const found = [...new Set([...record.failures, ...grid.cells].flatMap(({ failure }) => failure ?? []))];
  const seeds = sectionOf({ id: 'seeds', title: 'All seeds', body: seedsGrid(grid, found) });
  const links = linksAround(entry, [], site);
  if (timing === null) {
    const header = html`${links}
      <header class="banner front unfinished">
        <div>
          <p class="subject">Campaign of ${describeSystem(entry)}, seeds ${entry.seeds}</p>
          <h1>${stateMark(entry.state)}</h1>
          <p class="reason">${entry.reason}</p>
        </div>
      </header>`;
    return framed({ title: `Campaign of ${describeSystem(entry)}`, header, body: seeds });
  }
  const ids = new Map([...index.values()].map(({ directory: folder, id }) => [folder, id]));
  const reportAt = (folder: string): string => pageAt(site, `run/${ids.get(join(directory, folder)) ?? 'missing'}`);
  const charts = new PageCharts();
  const { title, header, sections, folded = [], footer } = campaignDocument(record, timing, reportAt, charts);
  return charts.drawInto(
    framed({
      title,
      header: html`${links}${header}`,
      body: html`${seeds}${sections.map(sectionOf)}${folded.map(foldOf)}`,
      footer,
    }),
  );
}
