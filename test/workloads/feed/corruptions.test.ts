/** Random histories of a correct store must pass, and each kind of corruption of one must be found. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Json } from '../../../src/core/json.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { history, type Line } from '../../checkers/build.ts';
import { request, type Change } from './lines.ts';

interface Update {
  readonly step: number;
  readonly changes: readonly Change[];
  outcome: 'ok' | 'info' | 'fail';
  reported: readonly Change[] | null;
}

interface Message {
  readonly step: number;
  readonly value: Json;
}

interface Stream {
  after: Json;
  prefix: string;
  messages: Message[];
}

/** A store that makes one update in each step. The first stream has all of them, one in each message. */
interface Execution {
  readonly at: (step: number) => Json;
  readonly updates: readonly Update[];
  readonly reads: { readonly step: number; readonly key: string; readonly value: Json }[];
  readonly streams: readonly [Stream, ...Stream[]];
  mustReach?: Json;
}

const keys = ['a0', 'a1', 'b0'];
/** A call begins and ends up to this many steps from its effect. */
const overlap = 2;

function execute(prng: Random, steps: number, hasTuples: boolean): Execution {
  const at = (step: number): Json => (hasTuples ? [Math.floor(step / 12), 2 * (step % 12)] : 2 * step);
  const updates = Array.from({ length: steps }, (_, i): Update => {
    const step = i + 1;
    const changes = prng
      .shuffle(keys)
      .slice(prng.int(3))
      .map((key): Change => [at(step), key, prng.int(3) === 0 ? null : step]);
    return {
      step,
      changes,
      outcome: prng.pick(['ok', 'ok', 'ok', 'info']),
      reported: prng.int(4) === 0 ? null : changes,
    };
  });
  const reads = updates.map(({ step }) => {
    const key = prng.pick(keys);
    const [position = null, , value = null] =
      updates
        .slice(0, step)
        .flatMap(({ changes }) => changes)
        .findLast((one) => one[1] === key) ?? [];
    return { step, key, value: prng.pick<Json>([value, { value, position }, { value, upTo: at(step) }]) };
  });
  const stream = (from: number, to: number, prefix: string): Stream => ({
    after: at(from),
    prefix,
    messages: updates.slice(from, to).map(({ step, changes: all }) => {
      const changes = all.filter(([, key]) => key.startsWith(prefix));
      return { step, value: changes.length > 0 ? { changes } : { upTo: at(step) } };
    }),
  });
  const others = ['', 'a', 'b0'].map((prefix) => stream(prng.int(steps), prng.int(steps), prefix));
  return { at, updates, reads, streams: [stream(0, steps, ''), ...others] };
}

function kindsIn(
  { updates, reads, streams, mustReach = null }: Execution,
  prng: Random,
  options = {},
): readonly string[] {
  const events: (readonly [time: number, line: Line])[] = [];
  const call = (
    step: number,
    spread: number,
    f: string,
    input: Json,
    output: Json,
    type: Line[1] = 'ok',
    key = 'x',
  ): void => {
    const process = events.length;
    events.push([step - spread * prng.next(), [process, 'invoke', f, input, { key }]]);
    events.push([step + spread * prng.next(), [process, type, f, output, { key }]]);
  };
  for (const { step, changes, reported, outcome } of updates)
    call(step, overlap, 'change', request(...changes), reported, outcome);
  for (const { step, key, value } of reads) call(step + 0.5, overlap, 'read', null, value, 'ok', key);
  for (const [stream, { after, prefix, messages }] of streams.entries())
    for (const { step, value } of messages)
      call(step + stream, 0, 'watch', null, [{ stream, after, prefix, messages: [value] }]);
  call(updates.length + 10, 0, 'watch', null, [{ stream: 0, messages: [], mustReach }]);
  const verdict = dataChecker('feed', options).check(
    history(...events.sort(([a], [b]) => a - b).map(([, line]) => line)),
  );
  if (verdict.valid === 'unknown') expect(verdict.reason).toBe('no stream delivered a change');
  return Object.keys(verdict.violations);
}

const executions = fc.tuple(fc.nat(), fc.integer({ min: 20, max: 30 }), fc.boolean());

it('a correct store passes, however little its streams show, and under any weaker guarantee', async () => {
  const options = fc.dictionary(
    fc.constantFrom('coalesces', 'atLeastOnce', 'staleReads', 'trimsSilently'),
    fc.boolean(),
  );
  const passes = fc.property(executions, fc.nat(30), options, ([seed, steps, hasTuples], length, weaker) => {
    const prng = random(seed);
    const execution = execute(prng, steps, hasTuples);
    execution.streams[0].messages.splice(length);
    expect(kindsIn(execution, prng, weaker)).toEqual([]);
  });
  await fc.assert(passes, { numRuns: 200 });
});

/** An acknowledged update in the middle of the history, which sets `key` and changes another one. */
interface Target extends Pick<Execution, 'at'>, Pick<Update, 'step' | 'changes'> {
  readonly execution: Execution;
  readonly update: Update;
  readonly stream: Stream;
  readonly key: string;
  /** Replaces the update's message in the first stream. */
  readonly deliver: (...messages: readonly Json[]) => void;
}

const moved = (changes: readonly Change[], to: Json): readonly Change[] => changes.map(([, ...rest]) => [to, ...rest]);

const corruptions: readonly (readonly [what: string, kind: string, corrupt: (target: Target) => unknown])[] = [
  ['a dropped message', 'missed', ({ deliver }) => deliver()],
  ['a dropped change', 'missed', ({ deliver, changes }) => deliver({ changes: changes.slice(1) })],
  ['a repeated message', 'repeated', ({ deliver, changes }) => deliver({ changes }, { changes })],
  [
    'a late message',
    'out-of-order',
    ({ stream, step, changes }) => (stream.messages[step - 1] = { step: step + 1.5, value: { changes } }),
  ],
  ['a split update', 'torn', ({ deliver, changes }) => deliver(...changes.map((one) => ({ changes: [one] })))],
  ['an ignored start', 'before-start', ({ stream, at, step }) => (stream.after = at(step))],
  ['an ignored prefix', 'unwatched-key', ({ stream, key }) => (stream.prefix = key)],
  [
    'a marker before its change',
    'early-marker',
    ({ deliver, at, step, changes }) => deliver({ upTo: at(step) }, { changes }),
  ],
  [
    'a marker in place of the last changes',
    'marker-over-gap',
    ({ stream, at, step }) => stream.messages.splice(step - 1, Infinity, { step, value: { upTo: at(step) } }),
  ],
  ['an old marker', 'falling-marker', ({ deliver, at, step, changes }) => deliver({ changes }, { upTo: at(step - 1) })],
  [
    'a marker of a node that lags',
    'marker-before-start',
    ({ stream, at, step }) =>
      Object.assign(stream, { after: at(step), messages: [{ step, value: { upTo: at(step - 1) } }] }),
  ],
  [
    'an end for no reason',
    'needless-compaction',
    ({ deliver, at, step, changes }) => deliver({ changes }, { compacted: at(step) }),
  ],
  [
    'a stream that stops',
    'stalled',
    ({ execution, stream, at, step }) => {
      stream.messages.splice(step - 1);
      execution.mustReach = at(step);
    },
  ],
  ['another value', 'contradiction', ({ deliver, at, step, key }) => deliver({ changes: [[at(step), key, -1]] })],
  [
    'a delete added to an update',
    'contradiction',
    ({ deliver, at, step, changes }) => deliver({ changes: [...changes, [at(step), 'c0', null]] }),
  ],
  [
    'an invented write',
    'unexpected',
    ({ deliver, at, step, key, changes }) => deliver({ changes }, { changes: [[at(step + 0.5), key, -1]] }),
  ],
  [
    'an invented delete',
    'unexpected',
    ({ deliver, at, step, changes }) => deliver({ changes }, { changes: [[at(step + 0.5), 'c0', null]] }),
  ],
  ['a refused update that happened', 'unexpected', ({ update }) => (update.outcome = 'fail')],
  [
    'an update that happened twice',
    'duplicate',
    ({ deliver, at, step, changes }) => deliver({ changes }, { changes: moved(changes, at(step + 0.5)) }),
  ],
  [
    'a position that falls',
    'order',
    ({ update, at, step, changes }) => (update.reported = moved(changes, at(step - overlap - 1.5))),
  ],
  [
    'a read of an old state',
    'order',
    ({ execution, at, step, key }) =>
      execution.reads.push({ step: step + overlap + 1, key, value: { value: step, upTo: at(step) } }),
  ],
  [
    'a read that lacks a write',
    'stale',
    ({ execution, at, step, key }) =>
      execution.reads.push({ step, key, value: { value: null, position: at(0), upTo: at(step) } }),
  ],
  [
    'a lost write without a position',
    'lost',
    ({ execution, update, step }) => {
      update.reported = null;
      execution.reads.length = 0;
      for (const stream of execution.streams) stream.messages = stream.messages.filter((one) => one.step !== step);
    },
  ],
];

it.each(corruptions)('%s is found as %s', async (_what, kind, corrupt) => {
  const isFound = fc.property(executions, ([seed, steps, hasTuples]) => {
    const prng = random(seed);
    const execution = execute(prng, steps, hasTuples);
    const {
      at,
      updates,
      streams: [stream],
    } = execution;
    const targets = updates.filter(
      ({ outcome, reported }) => outcome === 'ok' && reported && reported.length > 1 && reported[0]?.[2] !== null,
    );
    const last = targets.at(-1)?.step ?? 0;
    const inner = targets.filter(({ step }) => step > 2 * overlap && step < last - 2 * overlap);
    fc.pre(inner.length > 0);
    const update = prng.pick(inner);
    const { step, changes } = update;
    const deliver: Target['deliver'] = (...values) =>
      void stream.messages.splice(step - 1, 1, ...values.map((value) => ({ step, value })));
    corrupt({ execution, update, stream, at, step, changes, deliver, key: changes[0]?.[1] ?? '' });
    expect(kindsIn(execution, prng)).toContain(kind);
  });
  await fc.assert(isFound, { numRuns: 15 });
});
