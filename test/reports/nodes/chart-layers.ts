/** The data of the chart of the nodes, as its stored specification has it. */

import type { ChartSpec } from '../../../reports/charts/page-charts.ts';
import { nodesChart } from '../../../reports/nodes/chart.ts';
import { nodeRows } from '../../../reports/nodes/periods.ts';
import type { View } from '../../../reports/run/page-view.ts';

/** Each layer has some of these fields. */
export interface ChartRow {
  readonly node: string | null;
  readonly series: string;
  readonly label: string;
  readonly seconds: number;
  readonly until: number;
  readonly top: number;
}

interface StoredChart {
  readonly layer: readonly { layer: readonly { name: string; data: { values: readonly ChartRow[] } }[] }[];
}

export const chartOf = (view: View): ChartSpec =>
  nodesChart(nodeRows(view), view.summary.violations, view.summary.endNs).spec;

export function rowsOfLayer(spec: ChartSpec, name: string): readonly ChartRow[] {
  const { layer } = JSON.parse(JSON.stringify(spec)) as StoredChart;
  return layer[0]?.layer.find((one) => one.name === name)?.data.values ?? [];
}
