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

function describeOrigin({ name, release, commit, date, processor, cores, node, idlePercent }: Measurement): string {
  return (
    `Measured by \`npm run bench -- figures ${name}\` on ${date}, with Clew ${release} (${commit}) and Node ${node}, on ${cores} cores (${processor}). ` +
    `The machine was ${idlePercent[0]} % idle before, and ${idlePercent[1]} % after.`
  );
}

function section(measurement: Measurement): string {
  const { name, result, details, method } = measurement;
  const link = details === undefined ? '' : ` [A table](../../${detailsPage}#${name}) has each result.`;
  return [result + link, method, describeOrigin(measurement)].join('\n\n');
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
    replace(
      `docs/evidence/${page}`,
      name,
      measurement === undefined ? `${missing}\n\n${method}` : section(measurement),
    );
    if (measurement?.details !== undefined)
      details.push(`## ${name}`, measurement.details, describeOrigin(measurement));
  }
  replace(detailsPage, 'details', details.join('\n\n') || '**Not measured.**');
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
