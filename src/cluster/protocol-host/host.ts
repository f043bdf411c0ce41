/**
 * Runs one node of a protocol with real TCP, files and clocks. Handlers run strictly one at a time; the effects of a
 * handler take place after it has returned.
 */

import type { Json, RequestId, Response, System } from '../../definitions/protocol.ts';
import { realClock } from '../clock.ts';
import type { Skew } from '../faults.ts';
import { openApi } from './api.ts';
import { isGauge, type HostConfig } from './config.ts';
import { creatorOf } from './creator.ts';
import { openDisk } from './disk.ts';
import { signatures } from './keys.ts';
import { openTransport, type Transport } from './transport.ts';
import { writesOf } from './disk-image.ts';
import { protocolProcess, type Input } from './process.ts';
import type { ClockReading, Recorder } from './recorder.ts';
import { replicaProbes } from './replica-probes.ts';
import type { ViolationSubject } from '../../history/violation-subject.ts';

/** One line of the node's log. */
export interface LogLine {
  readonly kind: 'probe' | 'start' | 'crash' | 'log';
  readonly name: string;
  readonly detail?: Json;
  readonly subject?: ViolationSubject | undefined;
}

export interface HostOptions {
  readonly config: HostConfig;
  readonly system: System;
  readonly incarnation: string;
  readonly log: (line: LogLine) => void;
  readonly recorder: Recorder;
  /** The protocol threw an exception. No further handler runs. */
  readonly onCrash: (error: unknown) => void;
  /** The disk failed. No further handler runs. */
  readonly onDiskError: (error: unknown) => void;
  /** A client requested a shutdown. */
  readonly onStop: () => void;
}

export interface Host {
  /** Stops accepting requests, completes pending syncs, then closes everything. */
  stop(): Promise<void>;
}

const monotonicNow = (): number => performance.now();

/** Resolves once the node serves its API. Rejects if it can't listen, can't read its disk, or the mutant is unknown. */
export async function startHost(options: HostOptions): Promise<Host> {
  const { config, system, incarnation, log, recorder } = options;
  const create = creatorOf(system.under?.(config.settings) ?? system, config.mutant, config.traitor);
  const wall = wallClock(realClock.now);
  const requests = pendingRequests();
  const probes: Record<string, Json> = {};
  let over = false;
  let started = false;
  /** The clocks stand still during a handler, as in the simulator, so one reading records them. */
  let clock: ClockReading;

  /** Runs one handler. */
  const enter = (input: Input, body?: Json): void => {
    if (over) return;
    clock = { monotonicMs: monotonicNow(), wallMs: wall.now() };
    try {
      recorder.record(input, clock, () => protocol.handle(input, body));
    } catch (error) {
      over = true;
      options.onCrash(error);
    }
  };

  const opened = await openDisk({
    directory: config.dataDirectory,
    onSynced: (ticket) => enter({ kind: 'synced', ticket }),
    beforeWrite: recorder.flush,
    onError: (error) => {
      over = true;
      options.onDiskError(error);
    },
  });
  const bytes = opened.droppedBytes;
  if (bytes > 0) log({ kind: 'log', name: 'recovery dropped an unfinished write', detail: { bytes } });

  const transport = await openTransport({
    config,
    incarnation,
    now: monotonicNow,
    beforeSend: recorder.flush,
    onMessage: (from, id, message) => {
      // A peer's message may arrive before this node has started.
      if (started) enter({ kind: 'message', from, id }, message);
    },
    onInvalidConnection: (reason) => log({ kind: 'log', name: reason }),
  });

  const timers = namedTimers((name) => enter({ kind: 'timer', name }));
  const keys = signatures(config.self, config.keys);
  const protocol = protocolProcess(create, config.settings, incarnation, {
    self: config.self,
    peers: Object.keys(config.peers),
    send: transport.send,
    setTimer: timers.set,
    cancelTimer: timers.cancel,
    monotonicNow: () => clock.monotonicMs,
    wallNow: () => clock.wallMs,
    disk: opened.disk,
    ...keys,
    verify: (...args) => recorder.verified(keys.verify(...args)),
    reply: (id, response) => recorder.afterFlush(() => requests.reply(id, response)),
    probe(name, detail) {
      probes[name] = detail ?? null;
      if (!isGauge(name)) log({ kind: 'probe', name, ...(detail === undefined ? {} : { detail }) });
    },
  });
  enter({ kind: 'start', disk: [...writesOf(opened.recovered)] });
  started = true;

  const api = await openApi({
    address: config.api,
    onRequest(request, call, answer) {
      const id = requests.add(answer);
      enter({ kind: 'request', id, request, call });
      return () => requests.forget(id);
    },
    status: () => ({
      node: config.self,
      incarnation,
      pid: process.pid,
      skewMs: wall.skewMs(),
      ...linkStatus(transport),
      inputs: recorder.count(),
      disk: opened.observe(),
      probes: { ...probes, ...replicaProbes(protocol.inspect()) },
    }),
    onClock: wall.set,
    onFaults({ links, disk }) {
      transport.setFaults(links);
      opened.setFaults(disk);
    },
    onStop: options.onStop,
  });

  return {
    async stop() {
      api.drain();
      await opened.idle();
      over = true;
      await opened.close();
      timers.clear();
      transport.close();
      api.close();
    },
  };
}

const linkStatus = (transport: Transport) => ({
  heardMs: transport.heardMs(),
  rttMs: transport.rttMs(),
  heldUp: transport.queued(),
});

/** The requests whose clients still wait for a response. */
function pendingRequests() {
  const pending = new Map<RequestId, (response: Response) => void>();
  let next = 0;
  return {
    add(answer: (response: Response) => void): RequestId {
      pending.set(next, answer);
      return next++;
    },
    forget: (request: RequestId): boolean => pending.delete(request),
    reply(request: RequestId, response: Response): void {
      const answer = pending.get(request);
      pending.delete(request);
      answer?.(response);
    },
  };
}

/** One timer for each name: setting it again cancels the earlier one. */
function namedTimers(onTimer: (name: string) => void) {
  const timers = new Map<string, NodeJS.Timeout>();
  const cancel = (name: string): void => {
    clearTimeout(timers.get(name));
    timers.delete(name);
  };
  return {
    set(name: string, afterMs: number): void {
      clearTimeout(timers.get(name));
      const fire = (): void => {
        timers.delete(name);
        onTimer(name);
      };
      timers.set(name, setTimeout(fire, afterMs));
    },
    cancel,
    clear(): void {
      for (const name of timers.keys()) cancel(name);
    },
  };
}

interface WallClock {
  /** The node's skewed time, in ms since the epoch. */
  now(): number;
  /** The node's wall clock minus the true one, in ms. */
  skewMs(): number;
  /** Replaces the skew that was set before. */
  set(skew: Skew): void;
}

/** `real` gives true time in ms since the epoch. */
export function wallClock(real: () => number): WallClock {
  let skew: Skew = { offsetMs: 0, rate: 1 };
  let setAt = real();
  const skewMs = () => skew.offsetMs + (skew.rate - 1) * (real() - setAt);
  return {
    now: () => real() + skewMs(),
    skewMs,
    set(next) {
      skew = next;
      setAt = real();
    },
  };
}
