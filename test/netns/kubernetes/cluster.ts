/**
 * Stands in for a Kubernetes with three pods, in which Clew's real agents run with real nftables. It follows Kubernetes's
 * documents, and has no kubelet. It has to run as the first process of new namespaces:
 *
 *   cluster.ts SETUP COMMAND…
 *
 * It runs the command with kubectl.mjs on the PATH, and prints an `Outcome`.
 */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { sh, StandInPod, type AgentSpec } from './pod.ts';
import { addressOf, machine, otherApiServer, proxyPort, type Outcome, type Setup } from './setup.ts';

const [json = '', program = '', ...args] = process.argv.slice(2);
const setup = JSON.parse(json) as Setup;
const folder = tmpdir();
const pods = new Set<StandInPod>();
const watches = new Set<Socket>();
const events: string[] = [];
let hasLogin = true;
const ignore = (): undefined => undefined;

function publish(type: string, object: StandInPod): void {
  for (const watch of watches) watch.write(`${JSON.stringify({ type, object })}\n`);
}

async function createPod(name: string, index: number, own: Setup, owner = 'StatefulSet'): Promise<void> {
  const pod = new StandInPod(name, index, owner, own);
  await pod.start();
  pods.add(pod);
  pod.on('change', () => pods.has(pod) && publish('MODIFIED', pod)).on('line', (line) => events.push(line));
  publish('ADDED', pod);
}

async function replacePod(pod: StandInPod): Promise<void> {
  events.push(`deleted ${pod.name}`);
  if (setup.hasBackup === true && pods.size === 3) await createPod('backup', 3, setup, 'Job');
  pods.delete(pod);
  pod.delete();
  publish('DELETED', pod);
  await sleep(1000);
  await createPod(pod.name, pod.index, { ...setup, restarts: 0, spec: { ...setup.spec, ...setup.laterSpec } });
}

function podNamed(name: string | undefined): StandInPod {
  const pod = [...pods].find((one) => one.name === name);
  if (pod === undefined) throw new Error(`Error from server (NotFound): pods "${name}" not found`);
  return pod;
}

const bodyOf = async (socket: Socket): Promise<string> =>
  (await Array.fromAsync(socket.iterator({ destroyOnReturn: false }), String)).join('');

/** Resolves to the response, or to null if the socket has become a stream. */
async function respondRaw(verb: string, url: URL, socket: Socket): Promise<object | null> {
  if (url.pathname.endsWith('selfsubjectaccessreviews')) return { status: { allowed: true } };
  const [, resource, name, part] = /\/namespaces\/test\/(\w+)(?:\/([^/]+))?(?:\/(\w+))?$/.exec(url.pathname) ?? [];
  if (resource === undefined)
    throw new Error(`Error from server (Forbidden): ${url.pathname} is forbidden: by the Role`);
  if (url.searchParams.has('watch')) {
    socket.write('0');
    if (resource === 'pods') watches.add(socket.on('close', () => watches.delete(socket)));
    // In place of the changes since the list.
    for (const pod of pods) publish('MODIFIED', pod);
    return null;
  }
  if (name === undefined) {
    if (url.searchParams.has('limit')) throw new Error('the stand-in has no pages');
    return { metadata: { resourceVersion: '1' }, items: resource === 'pods' ? [...pods] : [] };
  }
  const pod = podNamed(name);
  if (verb === 'delete') void replacePod(pod);
  if (part === 'ephemeralcontainers' && !url.searchParams.has('dryRun')) {
    const { spec } = JSON.parse(await bodyOf(socket)) as {
      readonly spec: { readonly ephemeralContainers: readonly AgentSpec[] };
    };
    events.push(`agent in ${name}`);
    pod.addAgents(spec.ephemeralContainers);
  }
  return pod;
}

async function respond(words: readonly string[], socket: Socket): Promise<unknown> {
  const [verb = '', target = ''] = words.filter((word) => !word.startsWith('-'));
  if (verb === 'config') return 'stand-in';
  if (!hasLogin) throw new Error('error: You must be logged in to the server (Unauthorized)');
  if (words.includes('--raw')) return respondRaw(verb, new URL(target, 'https://api'), socket);
  const pod = podNamed(target);
  socket.write('0');
  if (verb === 'logs') pod.on('line', (line) => socket.write(`${new Date().toISOString()} ${line}\n`));
  const child = pod.processOf(words.find((word) => word.startsWith('--container='))?.split('=')[1] ?? '');
  if (verb === 'attach' && child !== undefined) {
    socket.pipe(child.stdin);
    child.stdout.pipe(socket, { end: false });
    child.on('exit', () => socket.end());
  }
  return null;
}

async function serve(socket: Socket): Promise<void> {
  socket.on('error', ignore);
  await once(socket, 'readable');
  const [line = '', ...rest] = String(socket.read()).split('\n');
  if (rest.join('\n') !== '') socket.unshift(Buffer.from(rest.join('\n')));
  try {
    const response = await respond(JSON.parse(line) as string[], socket);
    if (response !== null) socket.end(`0${typeof response === 'string' ? response : JSON.stringify(response)}\n`);
  } catch (thrown) {
    socket.end(`1${(thrown as Error).message}\n`);
  }
}

function startMachine(): void {
  writeFileSync(
    join(folder, 'hosts'),
    `127.0.0.1 localhost\n${addressOf(0)} db.test.svc\n${otherApiServer} api.test\n`,
  );
  sh(`mount --bind '${folder}/hosts' /etc/hosts
    ip link set lo up; ip link add pods address 02:00:00:00:00:01 type bridge; ip link set pods up
    for address in ${machine} ${otherApiServer}; do ip addr add $address/24 dev pods; done`);
  createServer((socket) => socket.on('error', ignore).end()).listen(443);
  createServer((socket) => pipeline(socket, connect(7000, addressOf(0)), socket, ignore)).listen(proxyPort, machine);
  createServer({ allowHalfOpen: true }, (socket) => void serve(socket)).listen(join(folder, 'socket'));
  const kubectl = `#!/bin/sh\nexec '${process.execPath}' '${join(import.meta.dirname, 'kubectl.mjs')}' "$@"\n`;
  writeFileSync(join(folder, 'kubectl'), kubectl, { mode: 0o755 });
}

const isCut = ({ rules }: StandInPod): boolean => /set cut \{[^}]*elements/.test(rules);

async function expireLogin(): Promise<void> {
  while (![...pods].some(isCut)) await sleep(100);
  hasLogin = false;
  for (const watch of watches) watch.end();
}

async function killAgentsDuringFaults(): Promise<void> {
  while (![...pods].some(({ isPaused }) => isPaused) || ![...pods].some(isCut)) await sleep(100);
  for (const pod of pods) pod.killAgents();
  events.push('killed the agents');
}

startMachine();
await Promise.all([0, 1, 2].map((i) => createPod(`db-${i}`, i, setup)));
if (setup.killsAgents === true) void killAgentsDuringFaults();
if (setup.expiresLogin === true) void expireLogin();
const env = { PATH: `${folder}:${process.env['PATH']}`, STAND_IN: join(folder, 'socket') };
const { exitCode = null, all: output } = await execa(program, args, { env, all: true, reject: false });
const leftovers = [...pods].flatMap(({ name, rules, isPaused }) => [
  ...(rules === '' ? [] : [`${name} has rules`]),
  ...(isPaused ? [`${name} is paused`] : []),
]);
process.stdout.write(JSON.stringify({ exitCode, output, events, leftovers } satisfies Outcome), () => process.exit());
