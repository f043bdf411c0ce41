/** One trial: a few calls, then one call that is held at one of its steps while something else happens, then reads. */

import { drawPhase } from '../../../../nemesis/faults/stall.ts';
import type { CallStep } from '../../../cluster/faults.ts';
import { pickWeighted, type Random } from '../../../core/random.ts';
import type { Trials } from '../../../store/plan.ts';
import type { What } from '../../../workloads/mix.ts';
import { gapMs } from '../../check/races/calls.ts';
import type { Run } from '../run.ts';
import type { Clients } from '../clients/clients.ts';
import type { Call } from '../clients/threads.ts';
import type { Release } from '../../../../nemesis/fault.ts';
import type { TrialFaults } from './faults.ts';
import { moves, type Held, type Trial } from './moves.ts';
import { isOk, type Aim, type CallSource } from './source.ts';

export interface TrialParts {
  readonly run: Run;
  readonly trials: Trials;
  readonly clients: Clients;
  readonly faults: TrialFaults;
  readonly source: CallSource;
  readonly prng: Random;
}

const probabilities = {
  /** Calls overlap without a hold, where holds are possible too. It finds races between timers. */
  together: 0.12,
  /** The same where goroutines stall meanwhile. */
  stall: 0.35,
  /** A client without a response tries again. */
  retry: 0.5,
  /** The first calls after a fault race too. They are the ones that rebuild a cache or take over a stale lock. */
  raceAfterFault: 0.3,
  /** A fault follows a call that could not be held. */
  faultAfter: 0.15,
  /** The same in a run that has no races to look for. */
  faultAfterAlone: 0.7,
} as const;
/** A call that ends before its step has only changed the state, and another one is tried. */
const attemptsMax = 4;
const rememberedMax = 4;
/** A step that a call makes more often than this is part of a loop. */
const roundsMax = 2;
/** After this many calls without any step, a service probably keeps everything in memory. */
const steplessMax = 8;
/** Stalls end after this time, so that calls don't time out. */
const stallMs = 1500;
/** The pause before a race that follows a fault: none, or enough for a short lease to expire. */
const afterFaultMs = [0, 3500] as const;
/** The duration that is assumed for an operation that has not succeeded yet. */
const firstDurationMs = 10;

/**
 * Most races lie between two steps. A hold at the first step, at the last reply, or at a reply in place of the next
 * request matters only if the node keeps state in memory.
 */
function weightOf(steps: readonly CallStep[], i: number): number {
  const { kind, operation } = steps[i] ?? {};
  if (kind === 'reply') return 1;
  // The rounds of a loop that polls share one weight, or its timers would take most of the trials.
  const alike = kind === 'request' ? [] : steps.filter((step) => step.kind === kind && step.operation === operation);
  return (i === 0 ? 2 : 4) / Math.max(1, alike.length / roundsMax);
}

/**
 * The steps and durations of each operation's latest calls. The longest list ever seen would be that of a reconnect.
 */
function stepMemory({ faults, prng }: TrialParts) {
  const lists = new Map<string, readonly (readonly CallStep[])[]>();
  const durationsMs = new Map<string, number>();
  let calls = 0;
  return {
    isStepless: (): boolean => lists.size === 0 && calls >= steplessMax,
    add({ invocation: { f, time }, completion, steps = [] }: Call): void {
      calls++;
      if (completion?.type === 'ok') durationsMs.set(f, (completion.time - time) / 1e6);
      if (steps.some(faults.mayHold)) lists.set(f, [[...steps], ...(lists.get(f) ?? [])].slice(0, rememberedMax));
    },
    durationMs: (f: string): number => durationsMs.get(f) ?? 0,
    /** The number of a step of the operation; the first one if none is known. */
    draw(f: string): number {
      const possible = (lists.get(f) ?? []).flatMap((steps) =>
        steps.flatMap((step, i) => (faults.mayHold(step) ? [{ number: i + 1, weight: weightOf(steps, i) }] : [])),
      );
      return pickWeighted(possible, prng)?.number ?? 1;
    },
  };
}

/** Starts the calls that overlap in one trial, and lists them. */
function overlapping(parts: TrialParts, memory: ReturnType<typeof stepMemory>) {
  const { run, clients, faults, source, prng } = parts;
  const calls: Call[] = [];
  /** The next rival is the same call again. */
  let repeats = false;
  const start = (thread: number, what: What): Call => {
    const call = clients.start(thread, what);
    calls.push(call);
    return call;
  };
  const rivalOf = (rival: Call, position: number) => {
    const thread = clients.threadAt(position);
    if (thread === undefined) return null;
    const what = (repeats ? source.repeat(rival, thread) : null) ?? source.draw(thread, rival);
    repeats = false;
    return what === null ? null : { thread, what };
  };
  const hold = async (thread: number, what: What, step: number, ms?: number): Promise<Held> => {
    if (!source.mayBeHeld(what.f)) {
      // A fault can still hit it at some moment of its duration.
      const call = start(thread, what);
      await clients.sleep(Math.ceil(1000 * prng.next() * (memory.durationMs(what.f) || firstDurationMs)) / 1000);
      return { call, step: null, release: () => Promise.resolve() };
    }
    const { end, held } = await faults.hold(step);
    const call = start(thread, what);
    await clients.until(() => held() !== null || call.completion !== null, ms);
    // A step may follow the response.
    await clients.until(() => held() !== null, gapMs);
    const reached = held();
    if (reached !== null && faults.mayHold(reached)) {
      await clients.sleep(gapMs);
      return { call, step: reached, release: end };
    }
    await end();
    return { call, step: null, release: end };
  };
  const trial: Trial = {
    run,
    clients,
    faults,
    prng,
    isAimed: false,
    repeat: () => void (repeats = true),
    startRival(rival, position) {
      const drawn = rivalOf(rival, position);
      return drawn === null ? null : start(drawn.thread, drawn.what);
    },
    async holdRival(rival, position, ms) {
      const drawn = rivalOf(rival, position);
      return drawn === null ? null : hold(drawn.thread, drawn.what, memory.draw(drawn.what.f), ms);
    },
  };
  return { calls, trial, start, hold };
}
type Overlapping = ReturnType<typeof overlapping>;

/** Holds another call on the data of `first`, and lets a third one overtake it. */
async function raceAfterFault(parts: TrialParts, { trial }: Overlapping, first: Call): Promise<void> {
  const { clients, prng } = parts;
  await clients.sleep(prng.pick(afterFaultMs));
  trial.isAimed = false;
  const held = await trial.holdRival(first, first.thread, stallMs);
  if (held !== null && held.step !== null) await moves.overtake.make(trial, held);
  await held?.release();
  await clients.idle();
}

/**
 * Returns a function that makes one trial, up to its reads, and resolves to the calls that overlapped or met a fault.
 */
export function trialMaker(parts: TrialParts): () => Promise<readonly Call[]> {
  const { run, trials, clients, faults, source, prng } = parts;
  const { length: nodes } = run.plan.nodes;
  const memory = stepMemory(parts);
  const enabled = trials.moves.flatMap((name) => (name === 'together' || name === 'stall' ? [] : [moves[name]]));
  const stalling = trials.moves.includes('stall') ? run.plan.nodes.filter((node) => faults.allows(node, 'stall')) : [];

  const togetherProbability = stalling.length > 0 ? probabilities.stall : probabilities.together;
  const faultAfterProbability = enabled.includes(moves.overtake)
    ? probabilities.faultAfter
    : probabilities.faultAfterAlone;

  /** Two to four calls begin at once, or each at some moment of the one before. */
  const together = async ({ calls, start, trial }: Overlapping, home: number, aimed: Aim | null): Promise<void> => {
    const thread = aimed?.thread ?? clients.threadAt(home) ?? 0;
    const what = aimed?.what ?? (await source.prepare(thread));
    if (what === null) return;
    const phase = drawPhase(prng);
    const ends: Release[] = [];
    for (const node of stalling) ends.push(await faults.inject({ kind: 'stall', node, ...phase }));
    const first = start(thread, what);
    if (aimed?.isRepeated === true) trial.repeat();
    const isAtOnce = aimed?.isTogether === true;
    const spreadMs = isAtOnce ? 0 : prng.pick([0, 0.3, 1]) * memory.durationMs(what.f);
    for (let left = 1 + prng.int(3); left > 0; left--) {
      if (spreadMs > 0) await clients.sleep(Math.ceil(1000 * prng.next() * spreadMs) / 1000);
      trial.startRival(first, isAtOnce ? thread : prng.int(nodes));
    }
    await clients.ended(calls, stallMs);
    for (const end of ends) await end();
    await clients.idle();
    if (ends.length === 0) memory.add(first);
  };
  /** Resolves to whether it has made a move. */
  const withHold = async (own: Overlapping, home: number, aimed: Aim | null, isLast: boolean): Promise<boolean> => {
    const thread = aimed?.thread ?? clients.threadAt(home) ?? 0;
    const what = aimed?.what ?? (await source.prepare(thread));
    if (what === null) return false;
    const held = await own.hold(thread, what, aimed?.step ?? memory.draw(what.f));
    const { call, step } = held;
    const isAimed = aimed !== null && step !== null && enabled.includes(moves.overtake);
    const mayMove = step !== null || call.completion === null || (isLast && prng.next() < faultAfterProbability);
    const possible = mayMove ? enabled.filter((move) => move.fits(own.trial, step, call)) : [];
    const move = isAimed ? moves.overtake : pickWeighted(possible, prng);
    own.trial.isAimed = isAimed;
    if (isAimed && aimed.isRepeated) own.trial.repeat();
    await move?.make(own.trial, held);
    await held.release();
    await clients.idle();
    if (move === undefined) {
      own.calls.pop();
      source.learn(call);
    }
    if (move === undefined || move === moves.overtake) memory.add(call);
    return move !== undefined;
  };

  return async () => {
    const faultsBefore = faults.injected();
    const own = overlapping(parts, memory);
    const home = prng.int(nodes);
    const aimed = await source.begin(home);
    const isTogether = trials.moves.includes('together');
    const holds = enabled.length > 0 && !(isTogether && (aimed?.isTogether ?? prng.next() < togetherProbability));
    const attempts = !holds ? 0 : memory.isStepless() ? 1 : attemptsMax;
    let hasMoved = false;
    for (let i = 0; i < attempts && !hasMoved; i++)
      hasMoved = await withHold(own, home + i, i === 0 ? aimed : null, i === attempts - 1);
    if (!hasMoved && isTogether) await together(own, home, attempts === 0 ? aimed : null);
    const [first] = own.calls;
    if (first !== undefined && faults.injected() > faultsBefore && prng.next() < probabilities.raceAfterFault)
      await raceAfterFault(parts, own, first);
    if (first !== undefined && !isOk(first) && prng.next() < probabilities.retry) {
      const again = source.repeat(first, first.thread);
      if (again !== null) await clients.call(first.thread, again);
    }
    return own.calls;
  };
}
