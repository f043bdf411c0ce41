/**
 * The calls before the one that a trial is about. A run begins with a survey, which tries to get every operation to
 * succeed once. Most trials then repeat an entry of the corpus.
 */

import { namedIn } from '../../../../workloads/service/random-calls.ts';
import { withReferences } from '../../../../workloads/service/references.ts';
import type { Call } from '../../clients/threads.ts';
import type { OwnCall } from './arguments.ts';
import type { chooser, ChooserParts } from './choose.ts';
import type { Entry } from './corpus.ts';
import { recordingSetUp } from './recording.ts';
import type { PastCall } from './trial-calls.ts';
import { drawnPart } from '../../../../store/plan.ts';

interface SetUpParts extends ChooserParts {
  readonly choose: ReturnType<typeof chooser>;
  readonly perform: (call: OwnCall, thread: number) => Promise<Call>;
}

export interface Opening {
  /** The call that the trial is about, and the step at which to hold it. */
  target?: PastCall | undefined;
  readonly step?: number;
  readonly isTogether?: boolean;
  /** Its first rival: another update, a request that the recording has as refused, or the same call by a second user who has made its prefix too. */
  second?: OwnCall | undefined;
}

const probabilities = { entryCall: 0.5, secondUser: 0.2 } as const;
/** How deep the calls whose results a call needs may be nested. */
const depthMax = 6;
const surveyRounds = 6;
/** A second object is refused if it draws the name of the first. */
const secondTries = 4;
/** How many operations that have never succeeded a trial tries. */
const retriesMax = 3;

/** How many other updates overtake each update at each step. With three updates, that is every pair. */
const rivalsMax = 2;

/** Without a model a campaign has time for few trials, so chance would seldom bring the right pair to the right step. */
function aimAtPairs({ run, oracle, corpus, choose }: SetUpParts): void {
  if (oracle.isSpecification || drawnPart(run.plan).trials?.moves.includes('overtake') !== true) return;
  const entries = corpus.updates().flatMap((f) => corpus.entriesOf(f).slice(0, 1));
  // A large service has more aims than trials, and most races are between two calls of one operation.
  const delay = entries.length > rivalsMax + 1 ? 2 : 0;
  for (const entry of entries)
    for (const rivalOperation of choose.rivalsOf(entry).slice(0, rivalsMax))
      corpus.aimAt(entry, delay, { rivalOperation });
}

export function setUp(parts: SetUpParts) {
  const { run, promises, oracle, trial, corpus, args, prng, choose, perform } = parts;
  const { plan } = run;
  const recording = recordingSetUp(parts);
  const isRecorded = (f: string): boolean => promises.operations[f]?.recorded !== undefined;
  const failing = () => prng.shuffle(oracle.operations.filter((f) => !corpus.has(f) && !isRecorded(f)));
  const learn = (call: Call): PastCall => {
    oracle.resets?.onCall(call);
    const past = trial.parse(call);
    const earlier = trial.succeeded().filter(({ n }) => n !== past.n);
    if (past.hasResult) corpus.add(earlier, past, call.steps ?? []);
    return past;
  };
  const attempt = async (call: OwnCall, thread: number): Promise<PastCall> => learn(await perform(call, thread));
  /** Makes the calls whose results `f` needs. `isAnew`: also if there are results, which may have been used up. */
  const prepare = async (f: string, thread: number, isAnew = false, depth = 0): Promise<OwnCall> => {
    const last = trial.succeeded().findLast(({ isRead }) => !isRead);
    const values = last === undefined ? args.fresh(f) : args.like(f, last);
    const needed = isAnew ? new Set(values.flatMap(namedIn)) : trial.missing(values);
    for (const other of isRecorded(f) || depth === depthMax ? [] : needed) {
      const isNeeded = other !== f && (isAnew || trial.missing(values).includes(other));
      if (isNeeded && !(await make(other, thread, false, depth + 1)) && !isAnew) break;
    }
    return { f, args: trial.bind(values) };
  };
  const make = async (f: string, thread: number, isAnew = false, depth = 0): Promise<boolean> =>
    (await attempt(await prepare(f, thread, isAnew, depth), thread)).hasResult;
  /** A second object for the first reference of `f`, while the others keep theirs: nobody may follow themselves. */
  const makeSecond = async (f: string, thread: number): Promise<boolean> => {
    const values = args.fresh(f);
    const [first, other] = values.flatMap(namedIn);
    if (first === undefined || other === undefined || !trial.canBind(values)) return false;
    for (let left = secondTries; left > 0; left--)
      if ((await attempt({ f: first, args: trial.bind(args.fresh(first)) }, thread)).hasResult) return true;
    return false;
  };
  const reset = async (): Promise<void> => {
    await oracle.resets?.reset();
    trial.next();
  };
  const survey = async (thread: number): Promise<void> => {
    trial.next();
    for (const f of oracle.operations) {
      if (corpus.has(f)) continue;
      const call = await perform(await prepare(f, thread), thread);
      learn(call);
      if (!recording.onReplayed(call)) return;
    }
    for (let round = 1; round < surveyRounds && failing().length > 0; round++) {
      // What failed late may succeed in a fresh state, or after other updates.
      const isAnew = round % 2 === 0;
      if (!isAnew) await reset();
      if (round > 1) for (const f of prng.shuffle(corpus.updates()).slice(0, round)) await make(f, thread);
      for (const f of failing())
        if (!(await make(f, thread, isAnew)) && !isAnew && (await makeSecond(f, thread))) await make(f, thread);
    }
    aimAtPairs(parts);
  };
  /** Repeats the prefix. If that succeeds, returns the entry's own calls for `thread`, referring to the new results. */
  const replay = async (entry: Entry, thread: number, user?: string): Promise<Opening> => {
    const numbers = new Map<number | undefined, number>();
    const again = (past: PastCall): PastCall => {
      // Without a reset, the service remembers values that are meant to be unique.
      const values = oracle.resets?.isComplete === true && user === undefined ? past.args : args.again(past);
      return { ...past, user: user ?? past.user, args: withReferences(values, (_f, _nth, n) => numbers.get(n)) };
    };
    const shift = plan.concurrency + thread - entry.call.thread;
    for (const past of entry.prefix) {
      const { n, hasResult } = await attempt(again(past), (past.thread + shift) % plan.concurrency);
      if (!hasResult) return {};
      numbers.set(past.n, n);
    }
    return { target: again(entry.call), second: entry.rival && again(entry.rival) };
  };
  const seekLimit = async (entry: Entry, thread: number): Promise<void> => {
    await reset();
    const { target } = await replay(entry, thread);
    if (target !== undefined) await recording.repeatUntilRefused(() => perform(target, thread));
  };
  const begin = async (thread: number): Promise<Opening> => {
    if (trial.number() === 0) await survey(thread);
    const repeated = recording.nextToRepeat();
    if (repeated !== undefined) await seekLimit(repeated, thread);
    await reset();
    const { entry, step, isTogether = false, rivalOperation } = corpus.next();
    const { target, second }: Opening = entry === undefined ? {} : await replay(entry, thread);
    if (entry !== undefined) {
      if (target === undefined) entry.prefix = entry.fullPrefix;
      else if (step !== undefined) {
        const rival = rivalOperation === undefined ? second : choose.onDataOf(target, rivalOperation);
        return { target, second: rival, step, isTogether };
      } else if (prng.next() < probabilities.entryCall) {
        const hasSecond = !isRecorded(target.f) && prng.next() < probabilities.secondUser;
        return {
          target,
          second: hasSecond ? (await replay(entry, thread + plan.nodes.length, 'user2')).target : undefined,
        };
      } else await attempt(target, thread);
    }
    // In this state an operation may succeed for the first time, or have other steps.
    const random = Array.from({ length: prng.int(entry === undefined ? 3 : 2) }, () => choose.operation(0) ?? []);
    for (const f of [...failing().slice(0, retriesMax), ...random.flat()]) await make(f, thread);
    return {};
  };
  return { begin, prepare, learn };
}
