/** Executes one scenario in one interleaving, and records its history. */

import { messageOf, UsageError } from '../../core/errors.ts';
import { canonical, isList } from '../../core/json.ts';
import { MISMATCH, type History, type Operation, type OperationType, type Json } from '../../history/operation.ts';
import { newResources, type EventLoop } from './event-loop.ts';
import type { Settings, ThrownMeaning, ConcurrentOperation } from './concurrency-options.ts';
import type { Call, Scenario } from './scenario.ts';
import { schedulePort, type Task } from './schedule.ts';
import { preferred, type Strategy } from './strategy.ts';
import { joinList, callText, valueText } from './value-text.ts';

/** What a process did, and at which step. */
export interface Event {
  /** From 1: how many tasks the scheduler had released. */
  readonly step: number;
  /** Null for what belongs to no operation. */
  readonly process: number | null;
  readonly text: string;
}

/**
 * The scheduling decision at one step: the names of the waiting tasks, the default choice first, and the one released.
 */
export interface Choice {
  readonly options: readonly string[];
  readonly taken: string;
  /** The process of the released task. */
  readonly process: number | null;
}

/** An operation that had not returned when the run was over. */
export interface Pending {
  readonly process: number;
  readonly call: Call;
}

export type Ending =
  | { readonly kind: 'finished' }
  /** Nothing was left to release. */
  | { readonly kind: 'deadlock'; readonly pending: readonly Pending[] }
  /** `stepsMax` tasks were released. */
  | { readonly kind: 'endless'; readonly pending: readonly Pending[] }
  /** An operation threw what is a bug. */
  | { readonly kind: 'thrown'; readonly process: number; readonly call: Call; readonly thrown: unknown };

/** One run of concurrent calls: its history, the scheduler's choices, and how it ended. */
export interface Execution {
  readonly history: History;
  readonly choices: readonly Choice[];
  /** Empty unless the run is traced. */
  readonly events: readonly Event[];
  readonly ending: Ending;
}

/** A step of a run is a millisecond in its history. */
const stepNs = 1_000_000;
const outsidePollMs = 5;

/**
 * Runs `scenario` on a fresh object. Each process calls its operations in order. An invocation waits for the scheduler,
 * and is recorded when the method is called; the completion is recorded when its promise settles. Throws a UsageError
 * if an operation waits for something outside the schedule, or if its values are not JSON.
 */
export async function execute<Subject>(
  settings: Settings<Subject>,
  scenario: Scenario,
  strategy: Strategy,
  loop: EventLoop,
  traced = false,
): Promise<Execution> {
  const { limits } = settings;
  const choices: Choice[] = [];
  const events: Event[] = [];
  let options: readonly string[] = [];
  let last: number | null = null;
  let progress = 0;

  const port = schedulePort(strategy.scheduler, {
    scheduled() {
      progress++;
    },
    released(task: Task) {
      last = task.process;
      choices.push({ options, taken: task.name, process: task.process });
    },
    trace(process, describe) {
      if (traced) events.push({ step: choices.length, process, text: describe() });
    },
  });
  const subject = await settings.create(port.schedule);
  const resourcesBefore = loop.resources();
  port.open();

  const record = recorder(() => choices.length * stepNs);
  const busy = new Map<number, Call>();
  let unfinished = scenario.length;
  let ending: Ending | null = null;
  let broken: { readonly thrown: unknown } | null = null;

  const callOne = async (process: number, id: number, call: Call): Promise<boolean> => {
    const operation = settings.operations.get(call.name);
    if (operation === undefined) throw new RangeError(`no operation ${call.name}`);
    const f = operation.f ?? call.name;
    const about = { process: id, f, ...keyOf(operation, call) };
    const owner = { process, id: call.id };
    await port.begin(owner, () => `${callText(call.name, call.args)} begins`);
    const input = inputOf(operation, call);
    record({ ...about, type: 'invoke', value: input });
    busy.set(process, call);
    const traceEvent = (text: () => string): void => {
      if (traced) events.push({ step: choices.length, process, text: text() });
    };
    let result: unknown;
    try {
      result = await port.within(owner, () => operation.call(subject, ...call.args));
    } catch (thrown) {
      const meaning = meaningOf(operation.onThrown ?? settings.onThrown, thrown);
      traceEvent(() => `${call.name} throws ${valueText(thrown)}`);
      record({ ...about, value: input, ...completionOf(meaning, thrown) });
      busy.delete(process);
      progress++;
      if (meaning === 'error') ending ??= { kind: 'thrown', process, call, thrown };
      return meaning !== 'info';
    }
    const value = outputOf(operation, call, result);
    traceEvent(() => `${call.name} returns${result === undefined ? '' : ` ${valueText(result)}`}`);
    record({ ...about, type: 'ok', value });
    busy.delete(process);
    progress++;
    return true;
  };
  const runProcess = async (process: number, calls: readonly Call[]): Promise<void> => {
    // After an unknown outcome a thread goes on as another process.
    let id = process;
    for (const call of calls) if (!(await callOne(process, id, call))) id += scenario.length;
    unfinished--;
  };
  scenario.forEach((calls, process) => {
    runProcess(process, calls).catch((thrown: unknown) => {
      broken ??= { thrown };
    });
  });
  const pending = (): readonly Pending[] => [...busy].map(([process, call]) => ({ process, call }));

  for (;;) {
    await loop.settled();
    const { failed, over } = { failed: broken as { readonly thrown: unknown } | null, over: ending as Ending | null };
    if (failed !== null) throw failed.thrown;
    if (over !== null) return { history: record.history, choices, events, ending: over };
    if (unfinished === 0) return { history: record.history, choices, events, ending: { kind: 'finished' } };
    const waiting = preferred(port.waiting(), last);
    if (waiting.length === 0) {
      const stuck = pending();
      const outside = await findOutsideWait(loop, resourcesBefore, limits.outsideMs, () => progress);
      if (outside !== null) throw new UsageError(`${stillIn(stuck)}${outside}`);
      return { history: record.history, choices, events, ending: { kind: 'deadlock', pending: stuck } };
    }
    if (choices.length >= limits.stepsMax) {
      return { history: record.history, choices, events, ending: { kind: 'endless', pending: pending() } };
    }
    options = waiting.map(({ name }) => name);
    strategy.choose(waiting, choices.length);
    await strategy.scheduler.waitNext(1);
  }
}

/** `p1 still in withdraw(5)` */
export function stillIn(pending: readonly Pending[]): string {
  return joinList(pending.map(({ process, call }) => `p${process} still in ${callText(call.name, call.args)}`));
}

/**
 * Distinguishes a deadlock from waiting on a real timer or socket, when no task is left to release. It waits until the
 * resources that the run created are gone (a deadlock: returns null), an operation progresses, or `limitMs` passes.
 */
async function findOutsideWait(
  loop: EventLoop,
  before: readonly string[],
  limitMs: number,
  progress: () => number,
): Promise<string | null> {
  const advice = 'give the object a fake of it made with schedule.wrap or schedule.point, so that runs can be repeated';
  const progressBefore = progress();
  for (let waitedMs = 0; ; waitedMs += outsidePollMs) {
    const kinds = newResources(before, loop.resources());
    await loop.settled();
    if (progress() > progressBefore) {
      return `, which was resumed by something outside of the schedule after about ${waitedMs} ms: ${advice}`;
    }
    if (kinds.length === 0) return null;
    if (waitedMs >= limitMs) {
      return ` after ${waitedMs} ms with nothing left to schedule, while ${joinList(kinds)} was active: if it waits for that, ${advice}; if not, it is a deadlock`;
    }
    await loop.wait(outsidePollMs);
  }
}

interface Recorder {
  (operation: Omit<Operation, 'index' | 'time'>): void;
  readonly history: History;
}

function recorder(now: () => number): Recorder {
  const history: Operation[] = [];
  const record = (operation: Omit<Operation, 'index' | 'time'>): void => {
    history.push({ index: history.length, ...operation, time: now() });
  };
  return Object.assign(record, { history });
}

function meaningOf(onThrown: Settings<unknown>['onThrown'], thrown: unknown): ThrownMeaning {
  return typeof onThrown === 'function' ? onThrown(thrown) : onThrown;
}

function completionOf(meaning: ThrownMeaning, thrown: unknown): { type: OperationType; error: string } {
  if (meaning === 'mismatch') return { type: 'fail', error: MISMATCH };
  const message = messageOf(thrown);
  // This exact error would tell the checker that a comparison failed.
  const error = message === MISMATCH ? `threw ${message}` : message;
  return { type: meaning === 'fail' ? 'fail' : 'info', error };
}

function keyOf<Subject>(operation: ConcurrentOperation<Subject>, { args }: Call): { readonly key?: string } {
  const key = operation.key?.(...args);
  return key === undefined ? {} : { key };
}

function inputOf<Subject>(operation: ConcurrentOperation<Subject>, { name, args }: Call): Json {
  if (operation.input !== undefined) return operation.input(...args);
  const value = args.length === 0 ? null : args.length === 1 ? args[0] : args;
  return jsonOf(value, `the arguments of ${callText(name, args)}`, 'input');
}

function outputOf<Subject>(operation: ConcurrentOperation<Subject>, { name, args }: Call, result: unknown): Json {
  if (operation.output !== undefined) return operation.output(result);
  return jsonOf(result ?? null, `what ${callText(name, args)} returned`, 'output');
}

/** A copy of `value`, which the object under test may change later. */
function jsonOf(value: unknown, what: string, option: 'input' | 'output'): Json {
  if (!isJson(value)) {
    throw new UsageError(
      `${what} can't be written to a history as JSON: ${valueText(value)}; convert it with the option ${option}`,
    );
  }
  return typeof value === 'object' && value !== null ? (JSON.parse(canonical(value)) as Json) : value;
}

function isJson(value: unknown): value is Json {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object') return false;
  if (isList(value as Json)) return (value as readonly unknown[]).every(isJson);
  const prototype: unknown = Object.getPrototypeOf(value);
  return (prototype === Object.prototype || prototype === null) && Object.values(value).every(isJson);
}
