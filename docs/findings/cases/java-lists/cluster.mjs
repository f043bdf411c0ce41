// Three real nodes of a service in Java, on loopback. Needs a JDK and Maven.
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, writeFileSync } from 'node:fs';
import { newNodes } from '../lists/cluster.mjs';
import { until } from '../servers.mjs';
import { folderOf, serverCommand } from './command.mjs';

/** Starts the node twice. Returns the innermost exception if it exits both times, and null otherwise. */
export async function startError(node) {
  if ((await node.restart()) || (await node.restart())) return null;
  return node.output.match(/(?<=^|^Caused by: )\S+Exception.*/gm)?.at(-1) ?? node.output;
}

/** Waits until one of these nodes commits an entry, and returns that node. */
export const leaderOf = (...nodes) =>
  until(() => Promise.any(nodes.map((node) => node.request('read/none').then(() => node))));

export async function startAll(...nodes) {
  const results = await Promise.all(nodes.map((node) => node.restart()));
  if (results.includes(false)) throw new Error(nodes[results.indexOf(false)].output);
}

/** Builds the service into its folder `target`, unless it is there. */
export async function build(library) {
  const cwd = folderOf(library);
  if (existsSync(`${cwd}/target/classes.jsa`)) return;
  const run = (program, ...words) => execFileSync(program, words, { cwd, stdio: ['ignore', 2, 2] });
  if (!existsSync(`${cwd}/target/dependency`)) run('mvn', '--batch-mode', '--quiet', 'dependency:copy-dependencies');
  const sources = globSync([`${cwd}/src/*.java`, `${import.meta.dirname}/src/*.java`]);
  run('javac', '-cp', 'target/dependency/*', '-d', 'target/classes', ...sources);
  const jars = globSync('dependency/*.jar', { cwd: `${cwd}/target` }).toSorted();
  writeFileSync(`${cwd}/target/manifest`, `Main-Class: Server\nClass-Path: ${jars.join('\n  ')}\n`);
  run('jar', 'cfm', 'target/server.jar', 'target/manifest', '-C', 'target/classes', '.');

  const [first, second] = await newNodes((index, addresses) =>
    serverCommand(library, index, addresses, {}, index === 0),
  );
  await startAll(first, second);
  await until(() => first.request('query/none').then(() => true));
  await second.kill();
  await first.kill('SIGTERM');
}

/** The nodes are not started yet. Those without one of the `folders` get a new one. */
export async function newCluster(library, properties, folders) {
  await build(library);
  return newNodes((index, addresses) => serverCommand(library, index, addresses, properties), { folders });
}
