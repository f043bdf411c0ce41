/** results.jsonl has the published answer to each question. The marked parts of the pages are generated from it. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../src/core/package.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { withTable } from '../known-bugs/tables.ts';
import { falseAlarms, libraries, plantedBugs, replicated } from './counts.ts';
import type { Answer, Question } from './question.ts';
import {
  campaign,
  dataCheckers,
  installed,
  isolation,
  linearizability,
  ownModels,
  smallHistories,
  transactions,
  violations,
} from './timings.ts';

/** In the order of measuring. A name is also that of the question's marks in its page. */
export const questions: Readonly<Record<string, Question>> = {
  libraries,
  replicated,
  'planted-bugs': plantedBugs,
  'false-alarms': falseAlarms,
  linearizability,
  'own-models': ownModels,
  'small-histories': smallHistories,
  installed,
  'data-checkers': dataCheckers,
  transactions,
  violations,
  campaign,
  isolation,
};

export interface Measurement extends Answer, Pick<Question, 'method'> {
  readonly name: string;
  readonly release: string;
  readonly commit: string;
  readonly date: string;
  readonly processor: string;
  readonly cores: number;
  readonly node: string;
  readonly seconds: number;
  /** The share of all cores that was idle just before and just after the measurement. */
  readonly idlePercent: readonly [before: number, after: number];
}

const resultsFile = 'bench/figures/results.jsonl';
const detailsPage = 'bench/figures/RESULTS.md';

export const readMeasurements = (root: string): readonly Measurement[] => jsonLines(join(root, resultsFile));

const describeSetup = ({ release, commit, date, processor, cores, node }: Measurement): string =>
  `on ${date}, with Clew ${release} (${commit}) and Node ${node}, on ${cores} cores (${processor})`;

/** One paragraph for all measurements that were made with the same release, day and machine. */
function describeOrigins(measurements: readonly Measurement[]): string {
  const paragraphs = Array.from(Map.groupBy(measurements, describeSetup), ([setup, group]) => {
    const names = group.map(({ name }) => `\`${name}\``).join(', ');
    const leastIdle = Math.min(...group.flatMap(({ idlePercent }) => idlePercent));
    return (
      `\`npm run bench -- figures NAME\` measured ${names} ${setup}. ` +
      `The machine was at least ${leastIdle} % idle before and after each measurement.`
    );
  });
  return paragraphs.join('\n\n') || 'No figure of this page has been measured.';
}

function section({ name, result, details, method }: Measurement): string {
  const link = details === undefined ? '' : ` [A table](../../${detailsPage}#${name}) has each result.`;
  return [result + link, method].join('\n\n');
}

/** The text of each page with these measurements, by its path in the checkout. */
export function pagesWith(measurements: readonly Measurement[]): ReadonlyMap<string, string> {
  const pages = new Map<string, string>();
  const replace = (path: string, name: string, text: string): void => {
    pages.set(path, withTable(pages.get(path) ?? readFileSync(join(packageRoot, path), 'utf8'), name, text));
  };
  const details: string[] = [];
  for (const [name, { page, method }] of Object.entries(questions)) {
    const measurement = measurements.find((one) => one.name === name);
    const missing = `**Not measured.** \`npm run bench -- figures ${name}\` measures this.`;
    replace(page, name, measurement === undefined ? `${missing}\n\n${method}` : section(measurement));
    if (measurement?.details !== undefined) details.push(`## ${name}`, measurement.details);
  }
  for (const page of new Set(Object.values(questions).map((question) => question.page))) {
    const onPage = measurements.filter(({ name }) => questions[name]?.page === page);
    replace(page, 'machine', describeOrigins(onPage));
  }
  const detailed = measurements.filter((measurement) => measurement.details !== undefined);
  replace(detailsPage, 'details', [describeOrigins(detailed), ...details].join('\n\n'));
  return pages;
}

/** Writes the results and the pages below `root`. */
export function publish(root: string, measurements: readonly Measurement[]): void {
  const lines = measurements.map((measurement) => `${JSON.stringify(measurement)}\n`).join('');
  for (const [path, text] of [[resultsFile, lines] as const, ...pagesWith(measurements)]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}
