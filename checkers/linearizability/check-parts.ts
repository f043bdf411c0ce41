/**
 * Decides the parts (keys) of a history and builds evidence for those that fail. This is the work of one thread of a
 * check.
 */

import { defaultBytesMax, stopAt, type Stop } from '../budget.ts';
import { isModelError, modelOfKey, type CompleteModel } from '../models/model.ts';
import { confirmOrder, confirmViolation } from './confirm.ts';
import { generalSearch, type Answer, type MethodChoice } from './decision.ts';
import { explainedFailure, type ExplainedFailure } from './evidence/failure.ts';
import { failingPrefix, type FailingPrefix } from './evidence/prefix.ts';
import { undecidedPart } from './evidence/undecided.ts';
import { LinearizationCollector, type PartLinearization } from './linearizations.ts';
import { modelNotes, type ModelNotes } from './model-notes.ts';
import type { Part, Parts } from './part.ts';
import { unlessOverBudget, withStepDeadline } from './step-deadline.ts';
import { withBounds, withoutBounds } from './timeout-bounds.ts';
import { decideInTurns, type GivenUp, type TurnsBudget, type Progress } from './turns.ts';
import type { Failure, TimeoutBounds, Undecided } from './verdict.ts';

export interface PartsOptions {
  /** The time limit, including the time for evidence. */
  readonly timeBudgetMs: number;
  /** The memory limit of the searches. */
  readonly memoryBudgetBytes: number;
  /** A monotonic clock, in milliseconds. */
  readonly now: () => number;
  /** If false, a failure reports only its position. */
  readonly evidence: boolean;
  readonly methods: MethodChoice;
  readonly stopAtFirstFailure: boolean;
  /**
   * Confirm the answers with small, independent code: replay the order of each valid part, and give each small
   * counterexample to a plain search. Default: true.
   */
  readonly replayWitnesses: boolean;
  /** Put the orders that were found, with the model's states, into the verdict's `linearizations`. Default: false. */
  readonly linearization?: boolean;
  /**
   * What you know about the calls whose outcome is unknown. A history is then valid only if it has an order within these
   * bounds. Default: no bounds.
   */
  readonly timeoutBounds?: TimeoutBounds;
  readonly onProgress?: (progress: Progress) => void;
  /** Called for a part that is invalid as soon as that is known, before its evidence. */
  readonly onInvalid?: (part: Part, violation: Violation) => void;
  /** Polled often: whether to stop at once. */
  readonly cancelled?: () => boolean;
}

/** What is known of an invalid part before its evidence. */
export interface Violation {
  readonly key: string | null;
  /** The method that decided it. */
  readonly method: string;
  /** How many of its first completions are known to be linearizable. */
  readonly explained: number;
}

export const checkDefaults = {
  timeBudgetMs: 60_000,
  memoryBudgetBytes: defaultBytesMax,
  now: () => performance.now(),
  evidence: true,
  methods: 'best',
  stopAtFirstFailure: false,
  replayWitnesses: true,
} as const satisfies PartsOptions;

/** The results for some parts, as JSON. */
export interface PartsReport extends ModelNotes {
  readonly parts: number;
  /** How many parts each method decided. */
  readonly methods: Readonly<Record<string, number>>;
  readonly valid: number;
  readonly skipped: number;
  /** In the order of the completions at which they fail. */
  readonly failures: readonly ReportedFailure[];
  readonly undecided: readonly Undecided[];
  /** How many of the valid parts have passed their replay. */
  readonly confirmed: number;
  /** For each part whose answer was refuted: why. Such a part is neither valid nor a failure. */
  readonly refuted: readonly string[];
  /** The indices of the parts that were still undecided at `handOver`, and are left to other threads. */
  readonly left: readonly number[];
  readonly linearizations?: readonly PartLinearization[];
}

/** Only the first failures are `detailed`. */
export type ReportedFailure = Pick<ExplainedFailure, 'brief' | 'detailed'>;

/** How many failures are explained in detail. */
export const detailedMax = 10;
/** The total time limit for evidence: so many milliseconds, and this multiple of the time that deciding took. */
const evidenceLimit = { ms: 10_000, ofDeciding: 8 } as const;
/** If deciding has used up the time budget, evidence may take this fraction of the budget on top. */
const overtime = 0.05;
/** A slow step of a user's model is stopped after this fraction of the budget on top. */
const stepOvertime = 0.25;
/** The fraction of the remaining time that one failure may spend on finding its shortest failing prefix. */
const shareOfPrefix = 0.5;
/** A search that has a bounded answer ends this fraction of the budget early, or so many milliseconds, to explain it. */
const boundedReserve = { share: 0.25, msMax: 2000 } as const;
/** An invalid part of at most this many operations is its own counterexample, also without evidence. */
const smallPartMax = 24;

/**
 * `deadline` is the end of the time budget by `now`; pass it if the budget started earlier. If `handOver` comes first,
 * the parts that are undecided by then are left to other threads.
 */
export function checkParts(
  model: CompleteModel<unknown>,
  given: Parts,
  options: PartsOptions,
  deadline: number = options.now() + options.timeBudgetMs,
  handOver = Infinity,
): PartsReport {
  const parts = underBounds(given, options.timeoutBounds);
  const limited = withStepDeadline(model, {
    deadline: deadline + options.timeBudgetMs * stepOvertime,
    now: options.now,
  });
  try {
    return { ...decideAndExplain(limited, parts, options, deadline, handOver), ...modelNotes(model) };
  } catch (thrown) {
    if (!isModelError(thrown)) throw thrown;
    return { ...emptyReport, parts: parts.length, refusal: thrown.message };
  }
}

const emptyReport = {
  methods: {},
  valid: 0,
  skipped: 0,
  failures: [],
  undecided: [],
  confirmed: 0,
  refuted: [],
  left: [],
} as const;

/** The report of a `checkParts` that was stopped from outside, after it had found `violations`. It makes no model step. */
export function overdueReport(
  model: CompleteModel<unknown>,
  given: Parts,
  options: PartsOptions,
  violations: readonly Violation[],
): PartsReport {
  const parts = underBounds(given, options.timeoutBounds);
  const byKey = new Map(violations.map((violation) => [violation.key, violation]));
  const methods: Record<string, number> = {};
  const failed: Failed[] = [];
  const undecided: Undecided[] = [];
  const noTime = { deadline: -Infinity, now: options.now };
  for (let index = 0; index < parts.length; index++) {
    const part = parts.at(index) as Part;
    const violation = byKey.get(part.key);
    if (violation === undefined)
      undecided.push(undecidedPart(model, part, { kind: 'unknown', why: 'time', explained: 0 }, options, noTime));
    else {
      methods[violation.method] = (methods[violation.method] ?? 0) + 1;
      failed.push({ index, answer: { kind: 'invalid', core: null, ...violation } });
    }
  }
  const failures = failuresOf(model, parts, failed, { ...options, evidence: false }, -Infinity, null);
  return { ...emptyReport, parts: parts.length, methods, failures, undecided };
}

function underBounds(parts: Parts, bounds: TimeoutBounds | undefined): Parts {
  if (bounds === undefined) return parts;
  return {
    length: parts.length,
    at(index) {
      const part = parts.at(index);
      return part && withBounds(part, bounds);
    },
    *[Symbol.iterator]() {
      for (const part of parts) yield withBounds(part, bounds);
    },
  };
}

function decideAndExplain(
  model: CompleteModel<unknown>,
  parts: Parts,
  options: PartsOptions,
  deadline: number,
  handOver: number,
): PartsReport {
  const { now, timeBudgetMs, memoryBudgetBytes: bytesMax, cancelled } = options;
  const budget: TurnsBudget = {
    deadline: Math.min(deadline, handOver),
    boundedDeadline: deadline - Math.min(timeBudgetMs * boundedReserve.share, boundedReserve.msMax),
    bytesMax,
    now,
    ...(cancelled === undefined ? {} : { cancelled }),
  };
  const refuted: string[] = [];
  const refute = (method: string, key: string | null, problem: string): void =>
    void refuted.push(`${method}${key === null ? '' : `, key ${key}`}: ${problem}`);
  let confirmed = 0;
  /** The keys of the parts whose answer was refuted, and of the invalid ones that were confirmed as a whole. */
  const [refutedKeys, confirmedKeys] = [new Set<string | null>(), new Set<string | null>()];
  const lastDeadline = deadline + timeBudgetMs * overtime;
  const isOver = (): boolean => now() >= lastDeadline || cancelled?.() === true;
  const orders = options.linearization === true ? new LinearizationCollector(model) : null;
  const onAnswer = (part: Part, answer: Answer | GivenUp): void => {
    if (answer.kind === 'unknown') return;
    if (options.replayWitnesses && (answer.kind === 'valid' || part.count <= smallPartMax)) {
      const ofKey = modelOfKey(model, part.key);
      const found = unlessOverBudget(() =>
        answer.kind === 'valid' ? confirmOrder(ofKey, part, answer.witness(), isOver) : confirmViolation(ofKey, part),
      );
      if (found?.kind === 'refuted') {
        refutedKeys.add(part.key);
        refute(answer.method, part.key, found.problem);
        return;
      }
      if (found?.kind === 'confirmed' && answer.kind === 'valid') confirmed++;
      else if (found?.kind === 'confirmed') confirmedKeys.add(part.key);
    }
    if (answer.kind === 'valid') unlessOverBudget(() => orders?.addValid(part, () => answer.witness()));
    else options.onInvalid?.(part, { key: part.key, method: answer.method, explained: answer.explained });
  };
  const answers = decideInTurns(model, parts, budget, { ...options, onAnswer });

  const methods: Record<string, number> = {};
  const failed: Failed[] = [];
  const givenUp: (readonly [index: number, answer: GivenUp])[] = [];
  const left: number[] = [];
  let valid = 0;
  let skipped = 0;
  const keyAt = (index: number): string | null => (parts.at(index) as Part).key;
  for (const [index, answer] of answers.entries()) {
    if (answer.kind === 'valid' || answer.kind === 'invalid') {
      methods[answer.method] = (methods[answer.method] ?? 0) + 1;
    }
    if (refutedKeys.size > 0 && refutedKeys.has(keyAt(index))) continue;
    if (answer.kind === 'valid') valid++;
    else if (answer.kind === 'skipped') skipped++;
    else if (answer.kind === 'invalid') failed.push({ index, answer });
    else if (answer.why === 'time' && handOver < deadline) left.push(index);
    else givenUp.push([index, answer]);
  }
  // Finding the operation that fails repeats the search a few times.
  const decided = now();
  const began = deadline - timeBudgetMs;
  const evidenceEnd = Math.min(decided + evidenceLimit.ms + evidenceLimit.ofDeciding * (decided - began), lastDeadline);
  const failures: ReportedFailure[] = [];
  for (const { brief, detailed, problem } of failuresOf(model, parts, failed, options, evidenceEnd, orders)) {
    const marked = (failure: Failure): Failure =>
      confirmedKeys.has(failure.key) ? Object.assign(failure, { confirmedOn: 'history' }) : failure;
    if (problem !== undefined) refute(brief.method, brief.key, problem);
    else failures.push({ brief: marked(brief), detailed: detailed && marked(detailed) });
  }
  // A bounded answer matters only if no part has failed.
  const boundedEnd = options.evidence && failures.length === 0 ? evidenceEnd : -Infinity;
  const undecided = givenUp.map(([index, answer]) =>
    undecidedPart(model, parts.at(index) as Part, answer, options, { deadline: boundedEnd, now, bytesMax }),
  );
  return {
    parts: parts.length,
    methods,
    valid,
    skipped,
    failures,
    undecided,
    confirmed,
    refuted,
    left,
    ...(orders !== null && { linearizations: orders.found }),
  };
}

interface Failed {
  /** The index of the part. */
  readonly index: number;
  readonly answer: Extract<Answer, { kind: 'invalid' }>;
}

interface Located {
  readonly prefix: FailingPrefix;
  readonly method: string;
}

/** A prefix keeps its part in memory. Beyond this many, all but the earliest are reported briefly and released. */
const prefixesMax = 1000;

function failuresOf(
  model: CompleteModel<unknown>,
  parts: Parts,
  failed: readonly Failed[],
  { now, evidence, methods, replayWitnesses, memoryBudgetBytes: bytesMax, cancelled = () => false }: PartsOptions,
  end: number,
  orders: LinearizationCollector | null,
): readonly ExplainedFailure[] {
  const share = (left: number, fraction: number): number => now() + ((end - now()) / left) * fraction;
  const explain = ({ prefix, method }: Located, deadline: number): ExplainedFailure =>
    explainedFailure(
      modelOfKey(model, prefix.part.key),
      method,
      prefix,
      { deadline, now, bytesMax, methods },
      replayWitnesses,
    );
  const stopBy = (deadline: number): Stop => {
    const isOverBudget = stopAt({ now, bytesMax }, deadline);
    return (bytes) => !evidence || isOverBudget(bytes) || cancelled();
  };
  const byPosition = (a: Located, b: Located): number => a.prefix.positions - b.prefix.positions;
  const found: Located[] = [];
  const later: ExplainedFailure[] = [];
  for (const [i, { index, answer }] of failed.entries()) {
    const given = parts.at(index) as Part;
    // The violations that the near-linear methods find need no bounds.
    const part = answer.method === generalSearch ? given : withoutBounds(given);
    const stop = stopBy(share(failed.length - i, shareOfPrefix));
    const known = evidence ? answer : { explained: answer.explained, core: null };
    found.push({
      prefix: failingPrefix(modelOfKey(model, part.key), part, known, stop, methods),
      method: answer.method,
    });
    if (found.length > prefixesMax)
      later.push(
        ...found
          .sort(byPosition)
          .splice(detailedMax)
          .map((one) => explain(one, -Infinity)),
      );
  }
  const first = found.sort(byPosition).map((one, i) => {
    const isDetailed = evidence && i < detailedMax && !cancelled();
    return explain(one, isDetailed ? share(Math.min(found.length, detailedMax) - i, 1) : -Infinity);
  });
  const isOver = stopBy(end);
  for (const { prefix } of found.slice(0, detailedMax)) {
    if (orders !== null && !isOver()) unlessOverBudget(() => orders.addInvalid(prefix, isOver, methods));
  }
  return later.length === 0 ? first : first.concat(later).sort((a, b) => a.brief.completion - b.brief.completion);
}
