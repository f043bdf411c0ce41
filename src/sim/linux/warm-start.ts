/**
 * Skips the start of a program that has started in the same way before: in a start that seeds share
 * (`os/shared-start.ts`), or when a seed runs again, as in shrinking and `explain`.
 *
 * The state of a real process follows from what Clew has sent it. So Clew records that traffic, and keeps a fork of the
 * started process. In later starts the kernel runs as usual, but talks to the recording, and then continues with a copy of
 * the fork. If it sends anything else, a real process catches up. So a run is the same with and without a recording.
 *
 * A shared start is recorded at once. Most others never happen again, so they are recorded the second time, if the
 * checksums of their traffic agree.
 */

import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { RunError } from '../../core/errors.ts';
import { thread } from '../thread.ts';
import { noBytes } from './abi.ts';
import { isSamePlace, reportBytesMax, type Channel, type RealProcess } from './real-process.ts';
import { Recordings, type Recording, type Request, type Step } from './recordings.ts';

/** A shell takes about 250 steps. Start scripts run many shells, which would displace the servers' recordings. */
const stepsMin = 500;
/** Or this much computing. */
const cpuMsMin = 30;
/** With this much traffic a start counts as over, which limits the memory of a recording. */
const bytesMax = 2 ** 28;
/** What a step takes besides its traffic. */
const stepBytes = 256;
const checksumsMax = 4096;

/** The entry that was used last comes last. */
const checksums = new Map<string, number>();
const recordings = new Recordings();
let warmStarts = 0;

/** The number of starts that this thread has skipped. */
export const countWarmStarts = (): number => warmStarts;

/** Makes the next start of every program a real one. */
export function forgetStarts(): void {
  recordings.clear();
  checksums.clear();
}
thread.forgetStarts = forgetStarts;

function perform(process: RealProcess, { kind, address, input }: Request, into: Buffer): Uint8Array | null {
  if (kind === 'file') return noBytes;
  if (kind === 'exchange') return into.subarray(0, process.exchange(input, input.length, into));
  return process.transfer(kind, address, kind === 'read' ? into : input) ? into : null;
}

const isEqual = (a: Uint8Array | null, b: Uint8Array | null): boolean =>
  a === null || b === null ? a === b : Buffer.compare(a, b) === 0;

const isSameRequest = (a: Request, b: Request): boolean =>
  a.kind === b.kind && a.address === b.address && a.room === b.room && isEqual(a.input, b.input);

/**
 * Reports may hold bytes that vary and that the program never uses, such as the number of the core on a processor that
 * can't trap `cpuid`. Equal checksums don't rule those out, since two starts often get the same core.
 */
function isSameStep({ kind, output: recorded }: Step, output: Uint8Array | null): boolean {
  if (recorded === null || output === null) return recorded === output;
  return kind !== 'exchange' || isSamePlace(recorded, output);
}

export interface Start {
  /** Finds the recording that is most likely to match. Processes with the same key must begin in the same state. */
  readonly key: string;
  /** If the recording does not match, each variant gets one of its own. */
  readonly variant: string;
  readonly isShared: boolean;
}

/** A process from an `execve` or `fork` until `finish` or `end`. */
export class StartingProcess implements Channel {
  readonly #start: Start;
  readonly #recordingKey: string;
  /** It stays in its first state while the recording responds. */
  readonly #real: RealProcess;
  readonly #cpuMsBefore: number;
  /** Undefined once the real process responds. */
  #recording: Recording | undefined;
  #replayed = 0;
  /** Null if this start is not recorded. */
  readonly #steps: Step[] | null;
  readonly #files = new Set<string>();
  #checksum = 0;
  #bytes = 0;

  constructor(start: Start, real: RealProcess) {
    this.#start = start;
    this.#real = real;
    this.#recordingKey = recordings.has(start.key + start.variant) ? start.key + start.variant : start.key;
    this.#recording = recordings.use(this.#recordingKey);
    this.#steps = start.isShared || checksums.has(start.key) ? [] : null;
    this.#cpuMsBefore = this.#steps === null ? 0 : real.cpuMs();
  }

  get real(): RealProcess {
    return this.#real;
  }
  get isTooLong(): boolean {
    return this.#bytes > bytesMax;
  }
  exchange(queue: Uint8Array, length: number, report: Buffer): number {
    const input = queue.subarray(0, length);
    return this.#send({ kind: 'exchange', address: 0, input, room: reportBytesMax }, report)?.length ?? 0;
  }
  transfer(kind: 'read' | 'write', address: number, bytes: Uint8Array): boolean {
    const input = kind === 'read' ? noBytes : bytes;
    const into = kind === 'read' ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) : noBytes;
    return this.#send({ kind, address, input, room: into.length }, into) !== null;
  }
  /** Call it for each real file that the process maps or reads. */
  dependOn(path: string): void {
    if (this.#files.has(path)) return;
    this.#files.add(path);
    const stats = statSync(path, { throwIfNoEntry: false });
    this.#send({ kind: 'file', address: 0, input: Buffer.from(`${stats?.ino} ${stats?.ctimeMs}`), room: 0 }, noBytes);
  }
  end(): void {
    if (this.#recording === undefined) this.#save({ hasEnded: true });
    else warmStarts++;
    this.#real.end();
  }

  /** Returns the real process, in the state that all requests so far have led to. */
  finish(): RealProcess {
    const recording = recordings.use(this.#recordingKey);
    if (recording?.started && recording === this.#recording && this.#replayed === recording.steps.length) {
      const copy = recording.started.fork();
      warmStarts++;
      this.#checksum = recording.checksum;
      this.#real.end();
      return copy;
    }
    this.#catchUp();
    this.#save({ hasEnded: false });
    return this.#real;
  }
  /** Returns what replaces this process, and its child. In a shared start, each goes on with a recording of its own. */
  split(): readonly [RealProcess | StartingProcess, RealProcess | StartingProcess] {
    const { key, isShared } = this.#start;
    const parent = this.finish();
    const child = parent.fork();
    if (!isShared) return [parent, child];
    const continued = (role: string, real: RealProcess): StartingProcess =>
      new StartingProcess({ ...this.#start, key: hash('sha256', `${key} ${this.#checksum} ${role}`) }, real);
    return [continued('parent', parent), continued('child', child)];
  }

  #save({ hasEnded }: { readonly hasEnded: boolean }): void {
    const { key, variant, isShared } = this.#start;
    const real = this.#real;
    const steps = this.#steps;
    const checksum = this.#checksum;
    const isRepeated = isShared || checksums.get(key) === checksum;
    if (steps !== null && isRepeated && (steps.length >= stepsMin || real.cpuMs() - this.#cpuMsBefore >= cpuMsMin)) {
      const started = hasEnded ? null : real.fork();
      const bytes = this.#bytes + (started?.privateBytes() ?? 0);
      recordings.add(recordings.has(this.#recordingKey) ? key + variant : key, { steps, checksum, started, bytes });
    }
    checksums.delete(key);
    checksums.set(key, checksum);
    if (checksums.size > checksumsMax) checksums.delete(checksums.keys().next().value as string);
  }
  #send(request: Request, into: Buffer): Uint8Array | null {
    const recorded = this.#recording?.steps[this.#replayed];
    let output: Uint8Array | null;
    if (recorded !== undefined && isSameRequest(recorded, request)) {
      this.#replayed++;
      output = recorded.output;
      into.set(output ?? noBytes);
    } else {
      this.#catchUp();
      output = this.#perform(request, into);
    }
    this.#bytes += stepBytes + request.input.length + (output?.length ?? 0);
    return output;
  }
  #perform(request: Request, into: Buffer): Uint8Array | null {
    const { kind, address, input, room } = request;
    const output = perform(this.#real, request, into);
    // For an empty buffer, zlib's `crc32` forgets the earlier value.
    if (input.length > 0) this.#checksum = crc32(input, this.#checksum);
    if (output !== null && output.length > 0) this.#checksum = crc32(output, this.#checksum);
    this.#steps?.push({ kind, address, room, input: Buffer.from(input), output: output && Buffer.from(output) });
    return output;
  }
  /** Sends the real process the requests that the recording has answered. */
  #catchUp(): void {
    const recording = this.#recording;
    if (recording === undefined) return;
    this.#recording = undefined;
    for (const step of recording.steps.slice(0, this.#replayed)) {
      const output = this.#perform(step, Buffer.allocUnsafeSlow(step.room));
      if (isSameStep(step, output)) continue;
      recordings.delete(this.#recordingKey);
      throw new RunError('it has started differently from the same inputs, so its runs are not exact');
    }
  }
}
