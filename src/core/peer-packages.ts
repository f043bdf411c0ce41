/**
 * Packages that Clew takes from the user's project. package.json lists them as peers with the range `*`: the entries let pnpm and Yarn
 * link the project's own copies, and the range never constrains the code under test. Versions are checked here, when a feature is used.
 */

import Module, { createRequire } from 'node:module';
import { join } from 'node:path';
import { attempt, UsageError } from './errors.ts';

/** An import would also load node:fs/promises, at every start of the command line. */
const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');

/** The oldest version of each package that a feature works with. docs/start/install.md shows the same table. */
export const peerPackages = {
  'drawing arguments': { 'fast-check': '3.0.0' },
  'clew/concurrency': { 'fast-check': '4.2.0' },
  'clew/vitest': { vitest: '2.0.0' },
  'a simulated MongoDB': { bson: '6.0.0', mingo: '7.2.0' },
  'a simulated PostgreSQL without an installed server': { '@electric-sql/pglite': '0.6.3' },
  'a queue in Redis': { bullmq: '6.7.0', ioredis: '5.3.0' },
  'a queue in PostgreSQL': { bullmq: '6.7.0', pg: '8.11.0' },
  'the system cassandra': { 'cassandra-driver': '4.10.0' },
  'the system etcd-feed': { protobufjs: '7.6.6' },
  'the system kafka': { '@platformatic/kafka': '2.15.0' },
  'the system mariadb': { mysql2: '3.0.0' },
  'the system mongodb': { mongodb: '7.0.0' },
  'the system nats': { '@nats-io/transport-node': '3.4.0', '@nats-io/jetstream': '3.4.0' },
  'the system nats-feed': { '@nats-io/transport-node': '3.4.0', '@nats-io/jetstream': '3.4.0', '@nats-io/kv': '3.4.0' },
  'the system postgres': { pg: '8.11.0' },
  'the system rabbitmq': { amqplib: '2.4.4' },
  'the system redis-feed': { ioredis: '5.3.0' },
  'the system redis-sentinel': { ioredis: '5.3.0' },
  'the system valkey-cluster': { ioredis: '5.3.0' },
  'the system zookeeper': { 'node-zookeeper-client': '1.2.1' },
} as const satisfies Readonly<Record<string, Readonly<Record<string, string>>>>;

export type Feature = keyof typeof peerPackages;

interface PlugAndPlay {
  resolveToUnqualified(name: string, issuer: string): string;
}

/** The folders in which an import in Clew looks for the package. Not by `resolve`: many packages do not export their package.json. */
function foldersOf(name: string): readonly string[] {
  const require = createRequire(import.meta.url);
  if (process.versions['pnp'] === undefined)
    return (require.resolve.paths(name) ?? []).map((folder) => join(folder, name));
  // Yarn's Plug'n'Play has no node_modules, and throws for a peer that the project lacks.
  const pnp = (Module as unknown as { findPnpApi(from: string): PlugAndPlay }).findPnpApi(import.meta.filename);
  return attempt(() => [pnp.resolveToUnqualified(name, import.meta.filename)], []);
}

/** Null if the package is missing. */
function installedVersion(name: string): string | null {
  const manifest = foldersOf(name)
    .map((folder) => join(folder, 'package.json'))
    .find((path) => existsSync(path));
  if (manifest === undefined) return null;
  return (JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version?: string }).version ?? '0.0.0';
}

/** A prerelease counts as the release that it precedes. */
function isOlder(version: string, least: string): boolean {
  const parts = version.replace(/[-+].*/, '').split('.');
  const differences = least.split('.').map((part, i) => Number(parts[i] ?? 0) - Number(part));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/** Why `feature` can't be used with these versions, and how to fix that; null if it can. */
export function peerProblem(feature: Feature, versionOf = installedVersion): string | null {
  const unmet = Object.entries(peerPackages[feature])
    .map(([name, least]) => ({ name, least, found: versionOf(name) }))
    .filter(({ least, found }) => found === null || isOlder(found, least));
  if (unmet.length === 0) return null;
  const needs = unmet.map(({ name, least, found }) => `${name} ${least} or newer (found ${found ?? 'none'})`);
  // Without a version, npm keeps to the range that the project has already.
  const specifiers = unmet.map(({ name, found }) => (found === null ? name : `${name}@latest`));
  return `${feature} needs ${needs.join(' and ')}: npm install --save-dev ${specifiers.join(' ')}`;
}

/** Finds a message of `peerProblem` in the text of an error that came from another process. */
export function peerProblemIn(text: string): string | null {
  const pattern = `(?:${Object.keys(peerPackages).join('|')}) needs \\S+ \\S+ or newer .*`;
  return new RegExp(pattern).exec(text)?.[0] ?? null;
}

const satisfied = new Set<Feature>();

/** Call it before importing the packages of `feature`. Throws a UsageError if one is missing or too old. */
export function requirePeers(feature: Feature): void {
  if (satisfied.has(feature)) return;
  const problem = peerProblem(feature);
  if (problem !== null) throw new UsageError(problem);
  satisfied.add(feature);
}
