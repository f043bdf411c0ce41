/**
 * How long it takes to decide whether answers could have come from the class of a promise: ten clients that are always busy with one object,
 * for services in which the order matters more and less. The ratio is to calling the class once for each call, in the same process.
 *
 * `npm run bench -- promises [--only text] [--write]`
 */

import { parseArgs } from 'node:util';
import type { History } from '../src/history/operation.ts';
import { modelChecker } from '../src/workloads/service/checker.ts';
import { answeredAgain, busyHistory, promisesOf } from '../test/workloads/service/busy-clients.ts';
import { services, type Service } from '../test/workloads/service/services.ts';
import { figure, markdown, median, ratio, seconds, writeSection, type Table } from './lib/performance-page.ts';

const { values: asked } = parseArgs({
  options: { only: { type: 'string', default: '' }, write: { type: 'boolean', default: false } },
});

const clients = 10;
const seeds = [1, 2, 3, 4, 5];
const budgetMs = 2000;
const sizes = [50, 100, 200, 400, 800, 1600];

const histories = (service: Service, operations: number, lost: number): readonly History[] =>
  seeds.map((seed) => busyHistory(service, { clients, operations, lost, seed }));

/** CPU time in ms; infinite where it is not decided in time. */
function decided(service: Service, history: History, valid: boolean): number {
  const checker = modelChecker(promisesOf(service), budgetMs);
  const before = process.cpuUsage();
  const verdict = checker.check(history);
  const { user, system } = process.cpuUsage(before);
  return verdict.valid === valid ? (user + system) / 1000 : Infinity;
}

/** Of each history once, after a round that does not count. */
function times(service: Service, all: readonly History[], valid = true): readonly number[] {
  for (const history of all.slice(0, 2)) decided(service, history, valid);
  return all.map((history) => decided(service, history, valid));
}

function calling(service: Service, all: readonly History[]): number {
  const took = Array.from({ length: 20 }, () => {
    const before = process.cpuUsage();
    for (const history of all) answeredAgain(service, history);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000 / all.length;
  });
  return median(took);
}

const cell = (all: readonly number[]): string => {
  const open = all.filter((ms) => ms === Infinity).length;
  return open === 0 ? seconds(median(all)) : `${open} of ${all.length} undecided`;
};

const selected = Object.entries(services).filter(([name]) => name.includes(asked.only));
const rows = selected.map(([name, service]) => {
  const right = histories(service, 200, 0);
  const took = times(service, right);
  const most = sizes.findLast((size) => times(service, histories(service, size, 0)).every((ms) => ms < budgetMs)) ?? 0;
  return [
    name,
    cell(took),
    ratio(median(took), calling(service, right)),
    cell(times(service, histories(service, 200, 0.05))),
    figure(most),
  ];
});
const table: Table = {
  columns: ['200 calls', 'CPU time', 'to calling the class', '5 % without an answer', 'most calls in 2 s'],
  rows,
};
console.log(markdown(table));
if (asked.write) writeSection('promises', 'npm run bench -- promises', table, asked.only);
