/**
 * One simulated machine for programs: its clocks, its disk, the scheduling of its processes, and the faults that affect
 * them.
 */

import type { DiskTrouble, Observation, Skew } from '../../cluster/faults.ts';
import { backlog } from '../engine/backlog.ts';
import { choose, type Prng } from '../../core/prng.ts';
import type { SimulatorOptions } from '../engine/knobs.ts';
import type { Peer } from '../../cluster/network-model/last-received.ts';
import { observationOf } from '../engine/machine.ts';
import { nodeClock } from '../engine/timers.ts';
import type { Timeline } from '../engine/timeline.ts';
import type { Causes } from './causes.ts';
import { makeDisk, type Disk } from './fs/disk.ts';
import type { OnTear, PowerCut } from './fs/durability.ts';
import { PortTable } from './net/ports.ts';
import { makeStorage } from './fs/storage.ts';
import type { SharedStart } from './shared-start.ts';
import { epochMs, type Host, type Owner, type Task } from './world.ts';
import type { ImageDirectory } from '../../cluster/images/tree.ts';
import type { LowerLayer } from '../../cluster/real-files/view.ts';

export interface SimulatedHost extends Host, Peer {
  /** Called when a task is due. Returns whether its process can run it now; otherwise the task is queued. */
  admit(task: Task): boolean;
  /** Called before and after each turn of a process. */
  begins(): void;
  ends(): void;
  /** The oldest queued task, if a process can run it now. */
  waited(backlog: number): Task | null;
  /** True time for the running process, which is ahead after a blocking call. */
  processUs(): number;
  /** Kills all of its processes. */
  kill(): void;
  pause(): void;
  resume(): void;
  /** From now on, each event takes its processes this much longer. */
  slow(perEventMs: number): void;
  skew(skew: Skew): void;
  /** Multiplies the base rate of its monotonic clock, and so of its timers. */
  timers(times: number): void;
  setFaults(faults: readonly DiskTrouble[]): void;
  losePower(onTear?: OnTear): void;
  /** Powers it on, before its programs start. After a power cut, its monotonic clock and its pids start again. */
  boot(): void;
  /** Whether a disk operation has failed since `boot`. */
  hasFailed(): boolean;
  observation(): Pick<Observation, 'skewMs' | 'monotonicMs' | 'lateMs' | 'handled' | 'disk'>;
}

export interface HostOptions {
  readonly name: string;
  readonly position: number;
  readonly address: string;
  readonly time: Timeline;
  readonly rng: Prng;
  readonly causes: Causes;
  readonly knobs: SimulatorOptions;
  readonly sharedStart?: SharedStart | undefined;
  /** Real folders whose files its programs can read. */
  readonly shown: readonly string[];
  readonly realFiles: LowerLayer;
  /** The files of a container, which then sees no real ones. */
  readonly image?: ImageDirectory | undefined;
}

/** Latencies of operations that the page cache serves, which are most. */
const cachedUs = [20, 25, 30, 40, 60, 90, 140, 220];

export function makeHost(options: HostOptions): SimulatedHost {
  const { name, position, address, time, rng, causes, knobs } = options;
  const counters = { process: 0, unixSocket: 0 };
  let bootedMs = 0;
  const turn = turns(time, (isBlocked) => {
    if (!isBlocked) disk.settle();
    waiting.block(isBlocked);
  });
  const clock = nodeClock(turn.nowUs, drawClockRate(options));
  const wallMs = (): number => Math.floor(epochMs + turn.nowUs() / 1000 + clock.skewMs());
  const monotonicUs = (): number => (clock.monotonicMs() - bootedMs) * 1000;

  const { storage, disk } = hostDisk(options, turn, wallMs);
  const processes = new Set<Owner>();
  const waiting = backlog<Task>({ time, node: position, takesUs: handlerTimes(options) });
  /** The remaining time of each timer passes at the clock's new rate. */
  const rescheduleTimers = (): void =>
    time.moveTasks((task) => {
      const { owner, dueUs } = task as Task;
      if (dueUs === null || owner.host.position !== position) return null;
      return Math.max(0, Math.ceil((dueUs - monotonicUs()) / clock.rate()));
    });
  options.sharedStart?.onEnd(() => {
    clock.setBaseRate(drawClockRate(options));
    waiting.setTakesUs(handlerTimes(options));
    if (clock.rate() !== 1) rescheduleTimers();
  });

  const host: SimulatedHost & { isOn: boolean; cuts: number } = {
    id: name,
    name,
    position,
    address,
    disk,
    processes,
    wallMs,
    monotonicUs,
    wallUs: () => Math.floor(epochMs * 1000 + turn.nowUs() + clock.skewMs() * 1000),
    // Not getters, with which V8 would keep this object as a slow dictionary.
    isOn: true,
    cuts: 0,
    ports: new PortTable(),
    next: (kind) => counters[kind]++,
    timerDelayUs(us) {
      const { lateTimerPerMille, lateTimerUs } = knobs.process;
      const lateUs = lateTimerPerMille === 0 ? 0 : drawUs(causes, [0], lateTimerPerMille, lateTimerUs);
      return Math.ceil(us / clock.rate()) + lateUs;
    },
    admit(task) {
      const isDone = !task.what.startsWith('fs.') || storage.isDone(task.what.slice(3), task);
      return isDone && waiting.admit(task);
    },
    begins: disk.settle,
    ends: turn.ends,
    block: (us) => turn.addBlockedTime(Math.ceil(us / clock.rate())),
    processUs: turn.nowUs,
    later: turn.later,
    waited: waiting.next,
    running: () => processes.size > 0,
    paused: waiting.paused,
    kill() {
      waiting.empty();
      turn.cancel();
      disk.interrupt();
      for (const process of [...processes]) process.end('SIGKILL');
      host.observer?.killed();
    },
    pause: waiting.pause,
    resume: waiting.resume,
    slow: (perEventMs) => waiting.slow(Math.round(perEventMs * 1000)),
    skew: clock.setSkew,
    timers(times) {
      clock.setRate(times);
      rescheduleTimers();
    },
    setFaults: storage.setFaults,
    losePower(onTear) {
      host.isOn = false;
      disk.losePower({ ...drawPowerCut(rng, name, host.cuts++, knobs.disk.tornPerMille), onTear });
      host.observer?.lostPower();
    },
    boot() {
      if (!host.isOn) {
        bootedMs = Math.floor(clock.monotonicMs());
        counters.process = 0;
      }
      host.isOn = true;
      storage.forget();
      host.observer?.booted();
    },
    hasFailed: storage.hasFailed,
    noteDiskFailure: storage.noteFailure,
    observation: () => observationOf({ clock, waiting, storage }),
  };
  return host;
}

const drawClockRate = ({ knobs, rng, name }: HostOptions): number =>
  choose(knobs.clock.rates, rng.draw(rng.family('clock rate', name), 0));

function handlerTimes({ knobs, causes }: HostOptions): ((task: Task) => number) | null {
  const { handlerUs } = knobs.process;
  return handlerUs.every((us) => us === 0) ? null : ({ cause }) => choose(handlerUs, causes.draw(cause, 2));
}

/** Draws a time from `common`, or from `rare` in `perMille` of a thousand cases. */
function drawUs(causes: Causes, common: readonly number[], perMille = 0, rare = common): number {
  const cause = causes.next();
  const isRare = perMille > 0 && causes.draw(cause, 0) * 1000 < perMille;
  return choose(isRare ? rare : common, causes.draw(cause, 1));
}

/** The host's file system, and the device under it. */
function hostDisk(
  { name, position, time, causes, knobs, shown, realFiles, image }: HostOptions,
  turn: ReturnType<typeof turns>,
  wallMs: () => number,
) {
  const storage = makeStorage<Task>({
    nowUs: turn.nowUs,
    drawUs: () => drawUs(causes, knobs.disk.syncUs, knobs.disk.slowPerMille, knobs.disk.slowUs),
    drawCachedUs: () => drawUs(causes, cachedUs),
    again: (task) => time.pushTask(task, 0),
    unblock: turn.unblock,
  });
  const disk = makeDisk({
    os: knobs.os,
    nowMs: wallMs,
    nowUs: time.nowUs,
    shown,
    realFiles,
    image,
    firstInode: image && (position + 1) * 2 ** 24,
    takesUs: storage.takesUs,
    isFull: storage.isFull,
    onWrite: (needsRoom) => storage.check('write', needsRoom),
    onSync: () => storage.check('fsync'),
    blockForSync: () => turn.sync(storage.blockingSyncUs),
  });
  if (image === undefined) installSystemFiles(disk, name);
  return { storage, disk };
}

function installSystemFiles(disk: Disk, name: string): void {
  // The parts of /proc that programs read.
  for (const folder of ['/proc', '/proc/self', '/proc/sys', '/proc/sys/kernel']) disk.mkdir(folder, 0o555);
  const facts = { 'sys/kernel/hostname': name, 'self/limits': 'Max open files  20000  20000  files' };
  for (const [file, text] of Object.entries(facts)) {
    disk.write(disk.create(`/proc/${file}`, 0o444), Buffer.from(`${text}\n`), 0);
  }
  // Programs look for the file of `process.execPath`.
  for (const folder of ['/dev', '/usr', '/usr/bin']) if (!disk.exists(folder)) disk.mkdir(folder, undefined, folder);
  disk.write(disk.create('/usr/bin/node', 0o755), Buffer.from('\x7fELF'), 0);
  disk.mountInMemory('/run', 0o755);
  disk.mountInMemory('/dev/shm', 0o1777);
  disk.syncAll();
}

/** The random choices of the host's power cut with this number. */
function drawPowerCut(rng: Prng, name: string, cut: number, tornPerMille: number): PowerCut {
  const ordinal = 2 * cut;
  const family = rng.family('power', name);
  const pages = rng.family('torn pages', name, ordinal);
  let drawn = 0;
  return {
    share: rng.draw(family, ordinal),
    isTorn: rng.draw(family, ordinal + 1) * 1000 < tornPerMille,
    draw: () => rng.draw(pages, drawn++),
  };
}

/**
 * Accounts for blocking calls, such as `fsyncSync`. The process continues at once, with its clock ahead by the blocked
 * time. Its machine then delays the turn's effects, and all later tasks, by that time.
 */
function turns(time: Timeline, block: (isBlocked: boolean) => void) {
  /** How long the current turn has blocked. Infinity: until a disk stall ends. */
  let blockedUs = 0;
  /** The effects of the turn since it blocked, which are delayed until it would have resumed. */
  let held: (() => void)[] = [];
  let cancelUnblock = (): void => undefined;
  const unblock = (): void => {
    const actions = held;
    held = [];
    block(false);
    for (const action of actions) action();
  };
  return {
    /** The time that the process sees. */
    nowUs: (): number => time.nowUs() + (blockedUs === Infinity ? 0 : blockedUs),
    addBlockedTime(us: number): void {
      blockedUs += us;
    },
    /** Returns when the process would resume; null if it does not block. */
    sync(blockingSyncUs: () => number): number | null {
      if (blockedUs !== Infinity) blockedUs += blockingSyncUs();
      return blockedUs === 0 ? null : time.nowUs() + blockedUs;
    },
    later(action: () => void): void {
      if (blockedUs === 0) action();
      else held.push(action);
    },
    ends(): void {
      if (blockedUs === 0) return;
      block(true);
      cancelUnblock = blockedUs === Infinity ? () => undefined : time.control(blockedUs, unblock);
      blockedUs = 0;
    },
    unblock,
    /** Called when the process is killed. */
    cancel(): void {
      cancelUnblock();
      held = [];
    },
  };
}
