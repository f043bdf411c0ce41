/**
 * The agent on a host: it reads the control node's commands from stdin, and reports on stdout. It exits at the end of
 * its input, and when the control node has been silent for too long. The script of `guard.ts` then cleans up.
 */

import { once } from 'node:events';
import { constants, existsSync, globSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { delimiter, dirname, join, resolve as resolvePath } from 'node:path';
import { replaceFileSync } from '../../core/replace-file.ts';
import { callsByLine } from '../calls-by-line.ts';
import { realClock } from '../clock.ts';
import type { Skew } from '../faults.ts';
import { ordersOn, type AgentListener } from '../netns/agent.ts';
import type { NodeProcesses } from '../node-processes.ts';
import { openPorts } from '../open-ports.ts';
import { entriesOf, type LocalEntry } from '../storage/node-files.ts';
import { guardFiles, sentNodeScript } from './guard.ts';

/** Without a heartbeat for this long, the control node counts as dead. Its checkers may block it for a minute. */
export const silenceMs = 90_000;

const pieceBytes = 1 << 20;

/** The path of a Unix socket, or a TCP address. */
export type Endpoint = string | { readonly host: string; readonly port: number; readonly localPort?: number };

/** A connection that the host has opened. Bytes travel as base64; null closes it. */
type Carry = (connection: number, bytes: string | null) => void;

export interface HostListener extends AgentListener {
  readonly carry: Carry;
}

export type HostOrders = ReturnType<typeof hostOrders>;

function hostOrders(processes: Map<string, NodeProcesses>, control: () => HostListener, onBeat: () => void) {
  const node = existsSync(sentNodeScript) ? resolvePath(sentNodeScript) : process.execPath;
  const pids = new Map<string, number>();
  const noteGroups = (): void => replaceFileSync(guardFiles.groups, [...pids.values()].join(' '));
  const listener = (): AgentListener => ({
    ready: () => undefined,
    line: (name, text) => control().line(name, text),
    exit(name, how) {
      pids.delete(name);
      noteGroups();
      control().exit(name, how);
    },
  });
  const { run, serve, spawn, signal, addNode, isAwake, skew, skewMs } = ordersOn(processes, listener, {
    detached: true,
  });
  const sockets = new Map<number, Socket>();
  return {
    run,
    serve,
    signal,
    addNode,
    isAwake,
    skewMs,
    beat: onBeat,
    about: () => ({
      directory: process.cwd(),
      node,
      addresses: Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address)),
    }),
    now: () => realClock.now(),
    /** False if another agent has the host. The kernel frees an abstract socket when its process ends. */
    reserve: (): Promise<boolean> =>
      new Promise((resolve) => {
        createServer((socket) => socket.destroy())
          .on('error', () => resolve(false))
          .listen('\0clew-agent', () => resolve(true));
      }),
    async spawn(...order: Parameters<typeof spawn>): Promise<void> {
      pids.set(order[0], await spawn(...order));
      noteGroups();
    },
    /** The hosts' clocks may differ, so a drift counts from now on this one. */
    skew: (name: string, value: Skew) => skew(name, value, Date.now()),
    /** PATH with the directories that match `patterns`, higher versions first, and that of Node.js. */
    searchPath: (patterns: readonly string[]): string =>
      [
        process.env['PATH'] ?? '',
        ...patterns.flatMap((pattern) => globSync(pattern).sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))),
        dirname(node),
      ].join(delimiter),
    /** `group` has the server's processes. Without it, all sockets count as the server's. */
    openPorts: (group?: string) => openPorts(group === undefined ? null : (processes.get(group)?.pids() ?? [])),
    exists: (path: string): boolean => existsSync(path),
    write(folder: string, files: Readonly<Record<string, string>>): void {
      mkdirSync(folder, { recursive: true });
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    },
    empty(folder: string): void {
      for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true, force: true });
    },
    /** The files and folders below `folder`, as `entriesOf` finds them. */
    async list(folder: string) {
      const entries: LocalEntry[] = [];
      for await (const entry of entriesOf(folder)) entries.push(entry);
      return entries.map(({ content, ...entry }) => ({ ...entry, isFile: content !== null }));
    },
    /** A piece of a file, as base64; empty at its end. */
    async read(path: string, offset: number): Promise<string> {
      const file = await open(path, constants.O_NOFOLLOW);
      const { buffer, bytesRead } = await file
        .read(Buffer.alloc(pieceBytes), 0, pieceBytes, offset)
        .finally(() => file.close());
      return buffer.toString('base64', 0, bytesRead);
    },
    /** Replaces the script that the guard runs at the end. */
    undoWith: (script: string): void => replaceFileSync(guardFiles.undo, script),
    async open(connection: number, to: Endpoint): Promise<void> {
      const socket = connect(typeof to === 'string' ? { path: to } : { ...to, noDelay: true })
        .on('data', (bytes: Buffer) => control().carry(connection, bytes.toString('base64')))
        .on('error', () => undefined)
        .on('close', () => sockets.delete(connection) && control().carry(connection, null));
      sockets.set(connection, socket);
      await once(socket, 'connect');
    },
    carry(...[connection, bytes]: Parameters<Carry>): void {
      const socket = sockets.get(connection);
      if (bytes === null) socket?.destroy();
      else socket?.write(Buffer.from(bytes, 'base64'));
    },
  };
}

/** The servers under test have to run with the host's own libraries. The script of Node.js has put Clew's first. */
function hideSentLibraries(): void {
  const [, ...own] = (process.env['LD_LIBRARY_PATH'] ?? '').split(delimiter);
  if (own.length === 0) delete process.env['LD_LIBRARY_PATH'];
  else process.env['LD_LIBRARY_PATH'] = own.join(delimiter);
}

/** `moreOrders` are those of another kind of cluster. */
export function runHostAgent(moreOrders: object = {}): void {
  if (existsSync(sentNodeScript)) hideSentLibraries();
  const processes = new Map<string, NodeProcesses>();
  const end = (): never => {
    for (const group of processes.values()) group.killNow();
    process.exit(0);
  };
  const silence = setTimeout(() => {
    process.stderr.write(`it got no heartbeat for ${silenceMs / 1000} s\n`);
    end();
  }, silenceMs);
  const orders = hostOrders(
    processes,
    () => control,
    () => void silence.refresh(),
  );
  const { theirs: control } = callsByLine<HostListener, HostOrders>(
    { ...orders, ...moreOrders },
    process.stdin,
    process.stdout,
    {
      eventNames: ['ready', 'line', 'exit', 'carry'],
    },
  );
  process.stdin.on('close', end).on('end', end);
  process.stdout.on('error', end);
  void control.ready();
}
