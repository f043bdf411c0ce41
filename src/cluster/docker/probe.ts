/**
 * Finds out what an engine can do, by trying each feature on one container. Its name and version don't say that: the same
 * engine may run beside this process, in a virtual machine, or outside the container that has its socket.
 */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';

import type Docker from 'dockerode';

import { attempt, messageOf, RunError } from '../../core/errors.ts';
import { broadcastOf, gatewayOf, lastOf } from '../addresses.ts';
import { formatOwner, thisMachine } from '../owner.ts';
import { within } from '../settled.ts';
import { monitorStarvation } from '../starvation/monitor.ts';
import { runCommand } from '../tools.ts';
import { folderBytesMax, makeWorkspace, removeWorkspace, workspacesFolder } from '../workspace.ts';
import { removeRun } from './clean.ts';
import { nodeLimits } from './container.ts';
import { engineAddress } from './engine-address.ts';
import { engineDoes, engineMessageOf, openEngine, type Engine } from './engine.ts';
import type { EngineFeatures, ProbedEngine, Support } from './features.ts';
import { startHelper } from './helper.ts';
import { nodeImage } from './image.ts';
import { createNetwork } from './network.ts';
import { nameOfRun, ownerLabel, runLabel, type EngineRun } from './owner.ts';
import { probeInContainer, probeRules } from './probe-rules.ts';

const port = 7000;
const startTimeoutMs = 60_000;
const connectTimeoutMs = 3000;
const pauseAttempts = 3;

/** What a container has reported: whether it sees each of two marker files. */
interface Markers {
  readonly files: boolean;
  readonly mounts: boolean;
}

/** The container's program sends `token` to each TCP client, and broadcasts datagrams that the bridge's rules count. */
const programOf = (token: string, subnet: string): string => `
process.stdin.on('end', () => process.exit()).resume();
const socket = dgram.createSocket('udp4').bind(() => {
  socket.setBroadcast(true);
  setInterval(() => socket.send('', ${port}, '${broadcastOf(subnet)}', () => {}), 20);
});
net.createServer((client) => client.on('error', () => {}).end('${token}')).listen(${port}, () =>
  console.log(JSON.stringify({ files: fs.existsSync('/probe/marker'), mounts: fs.existsSync('/probe/mount/marker') })));
`;

const probes = new Map<string, Promise<ProbedEngine>>();

const withPackets = new Map<ProbedEngine, Promise<ProbedEngine>>();

/**
 * Probes once per process. Rejects with a RunError that has advice if the engine can't run nodes. Without root,
 * delays, reordering and duplicates need a container with added capabilities, which only `triesPackets` starts.
 */
export async function probeEngine({ triesPackets = true } = {}): Promise<ProbedEngine> {
  const engine = await probeBasics();
  const { enteredBy, cut } = engine.features;
  if (!triesPackets || enteredBy === 'host' || cut !== true) return engine;
  return withPackets.getOrInsertComputed(engine, async () => {
    const { runId, run } = newProbe(engine);
    const found = await probeInContainer(run).finally(() => removeRun(engine, runId));
    return { ...engine, features: { ...engine.features, ...found } };
  });
}

function probeBasics(): Promise<ProbedEngine> {
  const settings = ['CLEW_DOCKER_APART', 'CLEW_DOCKER_SIDECAR', 'CLEW_SIDECAR_IMAGE'].map((name) => process.env[name]);
  const key = JSON.stringify([engineAddress(process.env), tmpdir(), settings]);
  return probes.getOrInsertComputed(key, async () => {
    const stopMonitor = monitorStarvation();
    try {
      const engine = await openEngine();
      return { ...engine, features: await featuresOf(engine) };
    } catch (thrown) {
      // The user may start the engine, and try again.
      probes.delete(key);
      throw thrown;
    } finally {
      stopMonitor();
    }
  });
}

/** True if Docker can be used, else one line that says why not and what to do. */
export async function dockerSupport(): Promise<Support> {
  try {
    await probeBasics();
    return true;
  } catch (thrown) {
    return messageOf(thrown);
  }
}

function newProbe(engine: Engine): { readonly runId: string; readonly run: EngineRun } {
  const runId = `probe-${randomBytes(6).toString('hex')}`;
  const labels = { [runLabel]: runId, [ownerLabel]: formatOwner(thisMachine().self) };
  return { runId, run: { engine, name: nameOfRun(runId), labels } };
}

async function featuresOf(engine: Engine): Promise<EngineFeatures> {
  const { runId, run } = newProbe(engine);
  const home = makeWorkspace(runId);
  let stream: Duplex | undefined;
  try {
    const subnet = await createNetwork(run, true);
    const folder = await makeMarkers(home);
    // An engine refuses a mount whose source it does not have.
    const started = await start(run, subnet, folder).catch(() => start(run, subnet, null));
    stream = started.stream;
    const markers = await within(startTimeoutMs, readMarkers(stream), 'docker: a container of Node.js did not start');
    const { Pid: pid } = (await engineDoes('inspecting a container', started.container.inspect())).State;
    const access = describeAccess(engine, {
      ...markers,
      addresses: await isReachable(subnet, run.name),
      processes: isVisible(pid, run.name),
    });
    const rules = await probeRules(run, runId, subnet, access);
    return { ...access, ...rules, pause: await tryPause(started.container) };
  } finally {
    stream?.destroy();
    await removeRun(engine, runId).finally(() => removeWorkspace(home));
  }
}

const isRoot = (): boolean => process.getuid?.() === 0;

/** Returns a folder with one marker. If this process can mount a file system below it, that has the other. */
async function makeMarkers(home: string): Promise<string> {
  const folder = join(home, 'probe');
  const mount = join(folder, 'mount');
  mkdirSync(mount, { recursive: true });
  // The container's user has no capabilities, and the umask may keep it out.
  chmodSync(folder, 0o755);
  writeFileSync(join(folder, 'marker'), '');
  if (isRoot()) {
    const mounting = runCommand({ argv: ['mount', '-t', 'tmpfs', 'clew', mount], input: '' });
    if ((await mounting.catch(() => null)) !== null) writeFileSync(join(mount, 'marker'), '');
  }
  return folder;
}

async function start(run: EngineRun, subnet: string, folder: string | null) {
  const { image, node } = await nodeImage(run.engine);
  const role = folder === null ? 'plain' : 'mounting';
  // Unlike `Binds`, this makes no folder on the engine's machine. It can't label one for SELinux, as runs do.
  const mounts = folder !== null && {
    Mounts: [{ Type: 'bind' as const, Source: folder, Target: '/probe' }],
    SecurityOpt: ['no-new-privileges', 'label=disable'],
  };
  const stream = await startHelper(run, role, {
    Image: image,
    Entrypoint: [node, '-e', programOf(run.name, subnet)],
    HostConfig: { NetworkMode: run.name, ...nodeLimits, ...mounts },
    NetworkingConfig: { EndpointsConfig: { [run.name]: { IPAMConfig: { IPv4Address: lastOf(subnet) } } } },
  });
  stream.on('error', () => undefined);
  return { stream, container: run.engine.docker.getContainer(`${run.name}-${role}`) };
}

async function readMarkers(input: Duplex): Promise<Markers> {
  const printed: string[] = [];
  for await (const line of createInterface({ input }).on('error', () => undefined)) {
    if (line.startsWith('{"files"')) return JSON.parse(line) as Markers;
    printed.push(line);
  }
  throw new RunError(`docker: Node.js exited in a container: ${printed.join('; ')}`);
}

async function isReachable(subnet: string, token: string): Promise<boolean> {
  // Without the bridge, the address would lead to some other machine. Node lists a bridge once its link is up.
  const interfaces = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  if (!interfaces.some(({ address }) => address === gatewayOf(subnet))) return false;
  const socket = connect(port, lastOf(subnet));
  const response = await within(connectTimeoutMs, once(socket, 'data'), 'timed out').catch(() => null);
  socket.destroy();
  return String(response) === token;
}

/** In another pid namespace, the container's pid may belong to any process here. */
function isVisible(pid: number, token: string): boolean {
  return attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'), '').includes(token);
}

async function tryPause(container: Docker.Container, attempts = pauseAttempts): Promise<Support> {
  try {
    await container.pause();
  } catch (thrown) {
    // The kernel can't freeze a process that waits for a busy disk.
    if (attempts > 1) return tryPause(container, attempts - 1);
    return `the engine can't pause containers (${engineMessageOf(thrown)}): use an engine that runs as root, with cgroups`;
  }
  await engineDoes('resuming a container', container.unpause() as Promise<unknown>);
  return true;
}

type Access = Pick<EngineFeatures, 'files' | 'mounts' | 'addresses' | 'processes'>;

/** CLEW_DOCKER_APART=1 treats the engine as if it were in a virtual machine that shares nothing. */
function describeAccess({ isRootless }: Engine, found: Readonly<Record<keyof Access, boolean>>): Access {
  if (process.env['CLEW_DOCKER_APART'] === '1') {
    const forced = 'CLEW_DOCKER_APART=1 rules that out: unset it';
    return { files: forced, mounts: forced, addresses: forced, processes: forced };
  }
  const step = isRootless
    ? 'run both Clew and the engine as root'
    : found.processes && found.addresses && found.files && !isRoot()
      ? 'run Clew as root'
      : 'run Clew as root on the Linux machine of the engine, outside any container';
  const processes = found.processes ? 'only root can enter containers' : "this process can't see those of containers";
  return {
    files:
      found.files ||
      `containers can't mount ${workspacesFolder()}: set TMPDIR to a folder that the engine shares, with a path of at most ${folderBytesMax} bytes`,
    mounts: found.mounts || `this process can't mount disks for containers: ${step}`,
    addresses: found.addresses || `this process can't connect to the addresses of containers: ${step}`,
    processes: (found.processes && isRoot()) || `${processes}: ${step}`,
  };
}
