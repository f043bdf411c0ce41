import type { PageCharts } from '../../reports/charts/page-charts.ts';
import { fieldsOf, listOf, type Fields, type Json } from '../../src/core/json.ts';

/** The data of a chart over time, as its stored specification has it. */
export function rowsOf(charts: PageCharts, name: string): readonly Fields[] {
  const { layer } = fieldsOf(JSON.parse(JSON.stringify(charts.specs.get(name))) as Json);
  return listOf(fieldsOf(fieldsOf(listOf(layer).at(-1))['data'])['values']).map(fieldsOf);
}
