// Three real nodes of a service in Java, on loopback. Needs a JDK and Maven.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, writeFileSync } from 'node:fs';
import { newFolder } from '../programs.mjs';
import { freePort, host, until } from '../servers.mjs';
import { folderOf, serverCommand } from './command.mjs';

class Node {
  /** What it has printed since its last start. */
  log = '';
  #child = null;

  constructor(folder, port, command) {
    Object.assign(this, { folder, port, command });
    process.prependListener('exit', () => this.kill());
  }

  /** Resolves to true when it serves, or to false when it has exited. `wrapper` is a command such as strace. */
  async start(wrapper = []) {
    const [program, ...words] = [...wrapper, ...this.command];
    const env = { ...process.env, ADDRESS: `${host}:${this.port}` };
    this.log = '';
    this.#child = spawn(program, words, { cwd: this.folder, env, detached: true, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#child.stderr.on('data', (data) => (this.log += data));
    this.exited = once(this.#child, 'close').then(() => (this.#child = null));
    await until(async () => !this.isRunning() || this.request('status'));
    return this.isRunning();
  }

  isRunning() {
    return this.#child !== null;
  }

  signal(name) {
    if (this.isRunning()) process.kill(-this.#child.pid, name);
  }

  kill(signal = 'SIGKILL') {
    this.signal(signal);
    return this.exited;
  }

  async request(path) {
    const response = await fetch(`http://${host}:${this.port}/${path}`);
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }

  /** Starts it twice. Returns the innermost exception if it exits both times, and null otherwise. */
  async startError() {
    if ((await this.start()) || (await this.start())) return null;
    return this.log.match(/(?<=^|^Caused by: )\S+Exception.*/gm)?.at(-1) ?? this.log;
  }
}

async function newNodes(commandOf, folders = []) {
  const indexes = [0, 1, 2];
  const ports = await Promise.all([...indexes, ...indexes].map(freePort));
  const addresses = ports.slice(indexes.length).map((port) => `${host}:${port}`);
  return indexes.map((index) => new Node(folders[index] ?? newFolder(), ports[index], commandOf(index, addresses)));
}

/** Waits until one of these nodes commits an entry, and returns that node. */
export const leaderOf = (...nodes) =>
  until(() => Promise.any(nodes.map((node) => node.request('read/none').then(() => node))));

export async function startAll(...nodes) {
  const results = await Promise.all(nodes.map((node) => node.start()));
  if (results.includes(false)) throw new Error(nodes[results.indexOf(false)].log);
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
  return newNodes((index, addresses) => serverCommand(library, index, addresses, properties), folders);
}
