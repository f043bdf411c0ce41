/**
 * Runs a real server in lockstep with the simulator, on Linux. `library/lockstep.c` is preloaded into the server, so
 * that it runs, and its clock advances, only on a command from Clew. Each method here sends one command, and blocks
 * until all of the server's processes are idle again. The real time that this takes is invisible to the run.
 */

import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { RunError } from '../../core/errors.ts';
import { preloadVariables } from './library.ts';
import type { UnsyncedLog } from './unsynced.ts';

/** The clocks of the simulated machine, as the server sees them, in microseconds. */
export interface Clocks {
  readonly wallUs: number;
  readonly monotonicUs: number;
}

/** One end of a TCP connection. `address` is IPv4, such as `10.0.0.1`. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}
export type Endpoints = readonly [client: Endpoint, server: Endpoint];

/** The keep-alive options of a connection, and its `TCP_USER_TIMEOUT`. */
export interface TcpOptions {
  readonly idleS: number;
  readonly intervalS: number;
  readonly count: number;
  readonly userTimeoutMs: number;
}

/** One thing that the server did in response to a command. */
export type ServerEvent =
  | { readonly what: 'output'; readonly client: number; readonly bytes: Buffer }
  | { readonly what: 'closed'; readonly client: number }
  | { readonly what: 'tcp options'; readonly client: number; readonly options: TcpOptions }
  /** A process blocks in a sync, and resumes after `synced`. */
  | { readonly what: 'syncs'; readonly process: number }
  | { readonly what: 'logs'; readonly text: string }
  /** All of the server's processes have exited by themselves. */
  | { readonly what: 'ended' };

export interface IdleReport {
  readonly done: readonly ServerEvent[];
  /** When its next timer is due, on its monotonic clock; null if it has none. */
  readonly untilUs: number | null;
}

export interface ServerOptions {
  /** Contains `data`, the server's working directory, and the FIFOs `asked` (commands) and `told` (events). */
  readonly directory: string;
  /** Removed if Clew dies. */
  readonly workspace: string;
  readonly command: readonly [program: string, ...args: string[]];
  readonly seed: bigint;
  /** Records the writes and syncs of the write-ahead log. */
  readonly log: UnsyncedLog;
}

/** The message types and sizes, as in `lockstep.c`. */
const eventTypes = {
  output: 1,
  closed: 2,
  syncs: 3,
  logs: 4,
  rests: 5,
  stuck: 6,
  writes: 7,
  keeps: 8,
  tcpOptions: 9,
} as const;
const commandTypes = { pass: 1, open: 2, data: 3, close: 4, synced: 5, kill: 6 } as const;
const eventHeaderBytes = 16;
const commandHeaderBytes = 32;
const segmentNameBytes = 24;
const socketAddressBytes = 16;
const tcpOptionsBytes = 16;
const never = 2n ** 63n - 1n;

/** Opens both ends of a FIFO. Opening it read-write first keeps the other two calls from blocking. */
function endsOf(path: string): readonly [reading: number, writing: number] {
  const both = openSync(path, 'r+');
  const ends = [openSync(path, 'r'), openSync(path, 'w')] as const;
  closeSync(both);
  return ends;
}

/** Encodes two `struct sockaddr_in`, without their family. */
function socketAddresses(endpoints: readonly Endpoint[]): Buffer {
  const bytes = Buffer.alloc(2 * socketAddressBytes);
  for (const [i, { address, port }] of endpoints.entries()) {
    bytes.writeUInt16BE(port, i * socketAddressBytes + 2);
    bytes.set(address.split('.').map(Number), i * socketAddressBytes + 4);
  }
  return bytes;
}

function tcpOptionsOf(bytes: Buffer): TcpOptions {
  const at = (index: number): number => bytes.readInt32LE(4 * index);
  return { idleS: at(0), intervalS: at(1), count: at(2), userTimeoutMs: at(3) };
}

export class LockstepServer {
  readonly #directory: string;
  readonly #log: UnsyncedLog;
  /** For each process that waits for the disk, how many writes its sync covers. */
  readonly #syncing = new Map<number, number>();
  readonly #commandFd: number;
  readonly #eventFd: number;
  readonly #chunk = Buffer.allocUnsafe(65_536);
  #rest: Buffer = Buffer.alloc(0);
  isAlive = true;

  /** The server has not started to run when this returns: the first `pass` starts it. */
  constructor({ directory, workspace, command: [program, ...args], seed, log }: ServerOptions) {
    [this.#directory, this.#log] = [directory, log];
    const [from, commandFd] = endsOf(join(directory, 'asked'));
    const [eventFd, to] = endsOf(join(directory, 'told'));
    [this.#commandFd, this.#eventFd] = [commandFd, eventFd];
    const printed = openSync(join(directory, 'log'), 'w');
    try {
      const child = spawn(program, args, {
        cwd: join(directory, 'data'),
        // Only Clew gets Ctrl-C.
        detached: true,
        stdio: ['ignore', printed, printed, from, to],
        env: {
          PATH: '/usr/bin:/bin',
          LC_ALL: 'C',
          TZ: 'UTC',
          ...preloadVariables(),
          CLEW_LOCKSTEP: String(seed),
          CLEW_LOCKSTEP_DIRECTORY: workspace,
        },
      });
      child.on('error', () => undefined);
      child.unref();
    } finally {
      for (const file of [printed, from, to]) closeSync(file);
    }
    this.#readUntilIdle();
  }

  /** Advances the server's clocks. */
  pass(clocks: Clocks): IdleReport {
    return this.#send(commandTypes.pass, 0, 0, clocks);
  }
  /**
   * A client connects. `client` must be positive and never reused. Without `endpoints` the server sees a Unix socket.
   */
  open(client: number, clocks: Clocks, endpoints?: Endpoints): IdleReport {
    return this.#send(commandTypes.open, client, 0, clocks, socketAddresses(endpoints ?? []));
  }
  /** A client sends bytes. */
  data(client: number, bytes: Buffer, clocks: Clocks): IdleReport {
    return this.#send(commandTypes.data, client, bytes.length, clocks, bytes);
  }
  /** A client closes its connection. */
  close(client: number, clocks: Clocks): IdleReport {
    return this.#send(commandTypes.close, client, 0, clocks);
  }
  /** Completes the sync that a process is blocked in. `errno` is its error, or 0. */
  synced(process: number, errno: number, clocks: Clocks): IdleReport {
    if (errno === 0) this.#log.keep(this.#syncing.get(process) ?? 0);
    return this.#send(commandTypes.synced, process, errno, clocks);
  }

  /** Kills all of the server's processes. Their files remain. */
  kill(): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    try {
      this.#write(commandTypes.kill, 0, 0, { wallUs: 0, monotonicUs: 0 });
      while (readSync(this.#eventFd, this.#chunk) > 0) continue;
    } catch {
      // The server has exited already.
    }
    closeSync(this.#commandFd);
    closeSync(this.#eventFd);
  }

  #write(what: number, who: number, value: number, { wallUs, monotonicUs }: Clocks, bytes?: Buffer): void {
    // One buffer, because each write wakes the server.
    const packet = Buffer.allocUnsafe(commandHeaderBytes + (bytes?.length ?? 0));
    bytes?.copy(packet, commandHeaderBytes);
    packet.writeInt32LE(what, 0);
    packet.writeInt32LE(who, 4);
    packet.writeBigInt64LE(BigInt(value), 8);
    packet.writeBigInt64LE(BigInt(Math.round(wallUs)) * 1000n, 16);
    packet.writeBigInt64LE(BigInt(Math.round(monotonicUs)) * 1000n, 24);
    for (let at = 0; at < packet.length;) at += writeSync(this.#commandFd, packet, at);
  }
  #send(what: number, who: number, value: number, clocks: Clocks, bytes?: Buffer): IdleReport {
    if (!this.isAlive) throw new Error('the server has exited');
    try {
      this.#write(what, who, value, clocks, bytes);
    } catch (thrown) {
      // The server was killed from outside. The read below detects that.
      if ((thrown as NodeJS.ErrnoException).code !== 'EPIPE') throw thrown;
    }
    return this.#readUntilIdle();
  }

  /** Reads `length` bytes. Returns null if the server has exited. */
  #take(length: number): Buffer | null {
    while (this.#rest.length < length) {
      const count = readSync(this.#eventFd, this.#chunk);
      if (count === 0) return null;
      this.#rest = Buffer.concat([this.#rest, this.#chunk.subarray(0, count)]);
    }
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }
  /** What the server printed before the library was loaded, or without going through it. */
  #printed(): string {
    return readFileSync(join(this.#directory, 'log'), 'utf8').slice(-4000);
  }
  #fail(what: string): never {
    this.kill();
    throw new RunError(`the real server that runs in lockstep with the simulator ${what}`);
  }
  /** Reads events until all of the server's processes are idle. */
  #readUntilIdle(): IdleReport {
    const done: ServerEvent[] = [];
    for (;;) {
      const head = this.#take(eventHeaderBytes);
      if (head === null) {
        const text = this.#printed();
        this.kill();
        return {
          done: [...done, ...(text === '' ? [] : [{ what: 'logs', text } as const]), { what: 'ended' }],
          untilUs: null,
        };
      }
      const [what, who, value] = [head.readInt32LE(0), head.readInt32LE(4), head.readBigInt64LE(8)];
      switch (what) {
        case eventTypes.output:
          done.push({ what: 'output', client: who, bytes: this.#take(Number(value)) ?? Buffer.alloc(0) });
          break;
        case eventTypes.closed:
          done.push({ what: 'closed', client: who });
          break;
        case eventTypes.tcpOptions: {
          const options = tcpOptionsOf(this.#take(tcpOptionsBytes) ?? Buffer.alloc(tcpOptionsBytes));
          done.push({ what: 'tcp options', client: who, options });
          break;
        }
        case eventTypes.syncs:
          this.#syncing.set(who, this.#log.written);
          done.push({ what: 'syncs', process: who });
          break;
        case eventTypes.writes:
          this.#log.add(String(this.#take(segmentNameBytes)), Number(value), this.#take(who) ?? Buffer.alloc(0));
          break;
        case eventTypes.keeps:
          this.#log.keepSegment(String(this.#take(segmentNameBytes)));
          break;
        case eventTypes.logs:
          done.push({ what: 'logs', text: String(this.#take(Number(value)) ?? '') });
          break;
        case eventTypes.stuck:
          this.#fail(`has been busy for ${value} s without blocking${who === 0 ? '' : ', while serving one client'}`);
          break;
        case eventTypes.rests:
          return { done, untilUs: value === never ? null : Math.ceil(Number(value) / 1000) };
        default:
          this.#fail(`sent a message of unknown type ${what}`);
      }
    }
  }
}
