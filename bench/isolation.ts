/**
 * Which anomalies PostgreSQL and MariaDB show at each isolation level, without faults. Needs root, for network
 * namespaces, and both servers.
 *
 * `npm run bench -- isolation [--seconds 10] [--only text]`
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { checkSpectrum } from '../checkers/spectrum/spectrum.ts';
import { addTo } from '../src/core/arrays.ts';
import { listOf } from '../src/core/json.ts';
import { columnsOf, columnsWithLists } from '../src/history/columns-builder.ts';
import type { History, Json, Operation } from '../src/history/operation.ts';
import { runTest } from '../src/runner/run-test.ts';
import { readRun } from '../src/store/read.ts';
import { groupOf } from '../src/workloads/txn-predicate.ts';
import { figure, line, markdown } from './lib/format.ts';

const { values: asked } = parseArgs({ options: { seconds: { type: 'string' }, only: { type: 'string' } } });

const levels = ['read committed', 'repeatable read', 'serializable'];
const servers = [
  ...levels.map((isolation) => ({ system: 'postgres', settings: { isolation } })),
  ...['read uncommitted', ...levels].map((isolation) => ({ system: 'mariadb', settings: { isolation } })),
  { system: 'mariadb', settings: { isolation: 'repeatable read', snapshot: 'ON' } },
];

const onLists = ['G0', 'G1a', 'G1b', 'G1c', 'lost-update', 'G-single', 'G2-item'];
const onPredicates = ['phantom', 'PMP', 'G2'];

const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-isolation-'));

async function historyOf(server: (typeof servers)[number], workload: string): Promise<History> {
  const load = { nodes: 1, faults: ['none'], concurrency: 8, rate: 1000, timeLimitS: Number(asked.seconds ?? 10) };
  // The weakest level keeps the check of the run short, and the run going.
  const { runs } = await runTest({
    ...server,
    settings: { ...server.settings, sql: 'plain' },
    ...load,
    workload,
    atLeast: 'read-uncommitted',
    seed: 1,
    storeDirectory,
  });
  const { history } = await readRun(runs[0]?.directory ?? '');
  return history.filter(({ process }) => process !== 'nemesis');
}

/** A check explains one anomaly for each level, so each group of rows is checked by itself. */
function predicateAnomalies(history: History): readonly string[] {
  const groups = new Map<number | null, Operation[]>();
  for (const operation of history) addTo(groups, groupOf(listOf(operation.value)[0] as Json), operation);
  groups.delete(null);
  return [...groups.values()].flatMap((operations) => {
    const { models } = checkSpectrum(columnsOf(operations), { only: ['snapshot-isolation', 'serializable'] });
    return [...new Set(models.flatMap(({ explanations = [] }) => explanations.map(({ pattern }) => pattern)))];
  });
}

const columns = ['server', 'level', 'committed', ...onLists, ...onPredicates];
console.log(markdown({ columns, rows: [] }));
try {
  for (const server of servers) {
    const level = `${server.settings.isolation}${'snapshot' in server.settings ? ', `snapshot=ON`' : ''}`;
    if (!`${server.system} ${level}`.includes(asked.only ?? '')) continue;
    const lists = await historyOf(server, 'txn-list-append');
    const rows = await historyOf(server, 'txn-predicate');
    const { anomalies = [] } = checkSpectrum(columnsWithLists(lists), { explains: false });
    const names = anomalies.map(({ name }): string => name);
    const patterns = predicateAnomalies(rows);
    const isFound = [
      // A cycle is reported by its most specific name, and every G-single is also a G2-item.
      ...onLists.map((name) => names.includes(name) || (name === 'G2-item' && names.includes('G-single'))),
      ...onPredicates.map((name) => patterns.includes(name)),
    ];
    const committed = [...lists, ...rows].filter(({ type }) => type === 'ok').length;
    console.log(line([server.system, level, figure(committed), ...isFound.map((found) => (found ? 'yes' : '–'))]));
  }
} finally {
  rmSync(storeDirectory, { recursive: true, force: true });
}
