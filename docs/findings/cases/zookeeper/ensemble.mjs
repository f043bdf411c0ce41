// Three real servers of ZooKeeper on loopback. Needs Java and Maven.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { newFolder } from '../programs.mjs';
import { freePort, host, until } from '../servers.mjs';

const jars = join(import.meta.dirname, 'target/dependency');
const java = ['java', '-Xmx256m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${jars}/*`];

function int(value) {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/** Packets, strings and data all begin with their length. */
function sized(...parts) {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([int(bytes.length), bytes]);
}

/** A session for one request at a time. Each resolves to whether it has succeeded. */
async function openSession(port) {
  const socket = connect(port, host).on('error', () => {});
  const responses = socket[Symbol.asyncIterator]();
  const send = async (...fields) => {
    socket.write(sized(...fields));
    return (await responses.next().catch(() => ({}))).value;
  };
  const timeoutMs = 40_000;
  await send(Buffer.alloc(12), int(timeoutMs), Buffer.alloc(8), sized(Buffer.alloc(16)));
  let id = 0;
  const request = async (type, ...fields) => (await send(int(++id), int(type), ...fields))?.readInt32BE(16) === 0;
  const openToAll = [int(1), int(31), sized('world'), sized('anyone')];
  return {
    create: (path, data = '') => request(1, sized(path), sized(data), ...openToAll, int(0)),
    exists: (path) => request(3, sized(path), [0]),
  };
}

class Server {
  /** What it has printed since its last start. */
  log = '';
  #child = null;

  constructor(folder, port, configuration) {
    Object.assign(this, { files: join(folder, 'version-2'), port, configuration });
    process.prependListener('exit', () => this.kill());
  }

  /** Resolves to true when it serves, or to false when it has exited. `wrapper` is a command such as strace. */
  async start(wrapper = []) {
    const [program, ...words] = [...wrapper, ...java, 'org.apache.zookeeper.server.quorum.QuorumPeerMain'];
    this.log = '';
    this.#child = spawn(program, [...words, this.configuration], {
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#child.stderr.on('data', (data) => (this.log += data));
    this.exited = once(this.#child, 'close').then(() => (this.#child = null));
    await until(async () => this.#child === null || this.role());
    return this.isRunning();
  }

  isRunning() {
    return this.#child !== null;
  }

  pause() {
    process.kill(-this.#child.pid, 'SIGSTOP');
  }

  kill() {
    if (this.#child !== null) process.kill(-this.#child.pid, 'SIGKILL');
    return this.exited;
  }

  async role() {
    return /^Mode: (.*)/m.exec(await text(connect(this.port, host).end('srvr')))?.[1];
  }

  session() {
    return openSession(this.port);
  }

  /** Starts it twice. Returns the exception if it exits both times, and null otherwise. */
  async startError() {
    if ((await this.start()) || (await this.start())) return null;
    return /^java\.\S+Exception.*/m.exec(this.log)?.[0] ?? this.log;
  }
}

/**
 * The servers are not started yet. They have the timeouts of zoo_sample.cfg. `route` may give the port through which one
 * server reaches a port of another, both by their index.
 */
export async function newEnsemble(folders = [newFolder(), newFolder(), newFolder()], route = (port) => port) {
  if (!existsSync(jars)) {
    const options = { cwd: import.meta.dirname, stdio: ['ignore', 2, 2] };
    execFileSync('mvn', ['--batch-mode', '--quiet', 'dependency:copy-dependencies'], options);
  }
  const shared = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'admin.enableServer=false'];
  const peerPorts = await Promise.all(folders.map(() => Promise.all([freePort(), freePort()])));
  const servers = [];
  for (const [index, folder] of folders.entries()) {
    const port = await freePort();
    const peers = [];
    for (const [peer, ports] of peerPorts.entries()) {
      const routed = await Promise.all(ports.map((one) => route(one, index, peer)));
      peers.push(`server.${peer + 1}=${host}:${routed.join(':')}`);
    }
    const configuration = join(newFolder(), 'zoo.cfg');
    writeFileSync(
      configuration,
      [...shared, ...peers, `dataDir=${folder}`, `clientPortAddress=${host}`, `clientPort=${port}`].join('\n'),
    );
    writeFileSync(join(folder, 'myid'), String(index + 1), { flush: true });
    servers.push(new Server(folder, port, configuration));
  }
  return servers;
}

export async function startAll(...servers) {
  const results = await Promise.all(servers.map((server) => server.start()));
  if (results.includes(false)) throw new Error(servers[results.indexOf(false)].log);
}
