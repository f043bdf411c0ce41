/** Runs the commands of cases, and counts their outcomes. */

import { readFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { execa } from 'execa';
import { quote } from '../../src/core/shell.ts';
import { judgeTotal, type TotalVerdict } from '../lib/statistics.ts';
import type { Case } from './cases.ts';

/** One run of one command. */
export interface Trial {
  readonly command: string;
  readonly seed: number;
  readonly date: string;
  /** The server's name and version. */
  readonly server: string;
  readonly valid: boolean | 'unknown';
  /** The kinds of findings, and the names of anomalies, of the checkers that failed. */
  readonly found: readonly string[];
  readonly reason: string | null;
}

export const commandOf = ({ common }: Case, more: readonly string[]): string =>
  ['npx clew test', ...[...common, ...more].map(quote)].join(' ');

export function tally(one: Case, trials: readonly Trial[]) {
  const of = (more: readonly string[]) => trials.filter(({ command }) => command === commandOf(one, more));
  const unsafe = of(one.unsafe);
  const safe = one.safe === undefined ? [] : of(one.safe);
  const shown = unsafe.filter(({ found }) => found.some((kind) => one.expected.includes(kind)));
  return { unsafe, shown, safe, valid: safe.filter(({ valid }) => valid === true) };
}

/** Whether at least two in three unsafe runs have shown the anomaly, and every safe run was valid. */
export function hasRightVerdicts(one: Case, trials: readonly Trial[]): boolean {
  const { unsafe, shown, safe, valid } = tally(one, trials);
  return shown.length > 0 && 3 * shown.length >= 2 * unsafe.length && valid.length > 0 && valid.length === safe.length;
}

/** The totals from which the expected range is computed. Add each new measurement, whatever it finds. */
const earlierTotals = [{ date: '2026-12-28', found: 13, of: 14 }];

export function judgeAnomalies(cases: readonly Case[], trials: readonly Trial[]): TotalVerdict {
  const found = cases.filter((one) => tally(one, trials).shown.length > 0).length;
  return judgeTotal({ found, of: cases.length }, earlierTotals);
}

/** No measurement of all products is stored, so their total has a target in place of a range. */
export function judgeProducts(products: readonly Case[], trials: readonly Trial[]): TotalVerdict {
  const count = (kind: 'shown' | 'unsafe'): number => products.flatMap((one) => tally(one, trials)[kind]).length;
  return {
    isTooLow: 3 * count('shown') < 2 * count('unsafe'),
    text: `${count('shown')} of ${count('unsafe')} unsafe tests showed their anomaly. The target is two in three.`,
  };
}

/** By system: the server's name, and a shell command that prints its version first. */
const servers: Readonly<Record<string, readonly [string, string]>> = {
  mariadb: ['MariaDB', '/usr/sbin/mariadbd --version'],
  galera: ['MariaDB', '/usr/sbin/mariadbd --version'],
  mongodb: ['MongoDB', 'mongod --version'],
  'valkey-cluster': ['Valkey', 'valkey-server --version'],
  postgres: ['PostgreSQL', 'postgres --version || "$(ls -v /usr/lib/postgresql/*/bin/postgres | tail -1)" --version'],
  rabbitmq: ['RabbitMQ', 'ls /usr/lib/rabbitmq/lib'],
  kafka: ['Kafka', 'ls "$KAFKA_HOME/libs" | grep ^kafka-clients'],
  'nats-lists': ['NATS', 'nats-server --version'],
  'etcd-locks': ['etcd', 'etcd --version'],
  patroni: ['Patroni', 'patroni --version'],
  'mariadb-proxy': ['MariaDB', '/usr/sbin/mariadbd --version'],
  consul: ['Consul', 'consul version'],
  // The build of conda-forge prints a commit in place of its version.
  garage: [
    'Garage',
    'garage --version; ls "$(dirname "$(realpath "$(command -v garage)")")/../conda-meta" | grep ^garage',
  ],
  'mongodb-sharded': ['MongoDB', 'mongod --version'],
};

async function serverOf(system: string): Promise<string> {
  const [name = system, script = ''] = servers[system] ?? [];
  const { stdout } = await execa('sh', ['-c', script], { reject: false });
  return [name, ...(/\d+(?:\.\d+)+/.exec(stdout) ?? [])].join(' ');
}

interface Verdict {
  readonly valid: Trial['valid'];
  readonly reason?: string;
  readonly findings?: readonly { readonly kind: string }[];
  readonly anomalies?: unknown;
}

function kindsIn({ valid, findings = [], anomalies }: Verdict): readonly string[] {
  const counted = Array.isArray(anomalies) ? (anomalies as readonly { readonly name: string }[]) : [];
  return valid === false ? [...findings.map(({ kind }) => kind), ...counted.map(({ name }) => name)] : [];
}

/** A run that breaks counts as one without a verdict. */
export async function runTrial(one: Case, more: readonly string[], seed: number, store: string): Promise<Trial> {
  const clew = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
  const fixed = ['--seed', String(seed), '--cluster', 'netns', '--store', store, '--no-config', '--json'];
  const { stdout, stderr } = await execa(process.execPath, [clew, 'test', ...one.common, ...more, ...fixed], {
    reject: false,
  });
  const known = {
    command: commandOf(one, more),
    seed,
    date: new Date().toISOString().slice(0, 10),
    server: await serverOf(basename(one.common[0] ?? '', '.ts')),
  };
  try {
    const [{ directory }] = (JSON.parse(stdout) as { readonly runs: readonly [{ readonly directory: string }] }).runs;
    const results = JSON.parse(await readFile(join(directory, 'results.json'), 'utf8')) as Verdict & {
      readonly checkers: Readonly<Record<string, Verdict>>;
    };
    const found = [...new Set(Object.values(results.checkers).flatMap(kindsIn))];
    return { ...known, valid: results.valid, found, reason: results.reason ?? null };
  } catch {
    return { ...known, valid: 'unknown', found: [], reason: stderr.trim().split('\n').slice(-3).join(' ') };
  }
}
