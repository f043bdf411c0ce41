/**
 * The checker for data-parallel training. After each step, every worker must have the parameters of sequential
 * training, and no worker's step may go back.
 */

import { checkerOf, isWhole, type DataKind } from '../../../checkers/data/data-checker.ts';
import type { Finding } from '../../../checkers/finding.ts';
import type { Mark, Picture } from '../../../checkers/picture.ts';
import { fieldsOf, isList, type Json } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { count, number } from '../../history/format.ts';
import { sequentialTraining } from './sequential.ts';
import { query } from '../../../checkers/data/common-shapes.ts';
import * as shape from '../../../checkers/shapes.ts';

interface Shown {
  readonly read: Pair;
  readonly node: string;
  readonly step: number;
  readonly isRight: boolean;
}

function shownIn(operations: readonly Pair[]): readonly Shown[] {
  const alone = new Map<number, ReturnType<typeof sequentialTraining>>();
  return operations.flatMap((read): readonly Shown[] => {
    const { invocation, completion } = read;
    if (invocation.f !== 'read' || completion?.type !== 'ok') return [];
    const { workers, step, parameters } = answerIn(completion.value);
    const after = alone.getOrInsertComputed(workers, () => sequentialTraining(workers));
    const isRight = after(step).every((each, i) => each === parameters[i]);
    return [{ read, node: completion.node ?? invocation.node ?? 'a worker', step, isRight }];
  });
}

function answerIn(value: Json): {
  readonly workers: number;
  readonly step: number;
  readonly parameters: readonly Json[];
} {
  const { workers, step, parameters = [] } = fieldsOf(value);
  return { workers: Number(workers), step: Number(step), parameters: isList(parameters) ? parameters : [] };
}

/** An upper bound, so that a wrong step number can't make the checker compute forever. */
const stepsMost = 1_000_000;

const progress = {
  workers: shape.numberWhere('a positive integer', (workers) => Number.isInteger(workers) && workers > 0),
  step: shape.numberWhere(`a whole number up to ${stepsMost}`, (step) => isWhole(step) && step <= stepsMost),
};
const state = shape.object(
  { ...progress, parameters: shape.list(shape.number) },
  { aliases: { parameters: ['weights', 'params'] } },
);

export const trainingKind: DataKind<'reads' | 'steps'> = {
  description: 'workers whose parameters differ from those of one worker with all the data',
  operations: ['read'],
  options: {},
  isWhole: true,
  shapes: {
    read: { ...query(state), corrupt: shape.object(progress) },
  },
  examine(operations, _options, healthyFromNs) {
    const shown = shownIn(operations).toSorted((a, b) => indexOf(a) - indexOf(b));
    /** By node, so that only a read below it has to search the earlier ones. */
    const highest = new Map<string, number>();
    const findings = shown.flatMap((one, i): readonly Finding[] => {
      const { read, node, step, isRight } = one;
      const operation = read.invocation.index;
      if (!isRight) {
        const reason = `after step ${number(step)}, ${node} has different parameters from a single worker with all the data`;
        return [{ kind: 'differs', reason, operation, others: [] }];
      }
      highest.set(node, Math.max(step, highest.get(node) ?? 0));
      if (highest.get(node) === step) return [];
      const earlier = shown
        .slice(0, i)
        .findLast(
          (other) => other.node === node && other.step > step && (other.read.completion?.index ?? Infinity) < operation,
        );
      if (earlier === undefined) return [];
      const reason = `${node} is at step ${number(step)}, and had shown step ${number(earlier.step)} before`;
      return [{ kind: 'went-back', reason, operation, others: [earlier.read.invocation.index] }];
    });
    const stuck = standstill(shown.filter(({ read }) => read.invocation.time >= healthyFromNs));
    if (stuck !== null) findings.push(stuck);
    return { findings, counts: { reads: shown.length, steps: lastStep(shown) } };
  },
  tested: 'steps',
  untested: 'nothing was trained',
  summary: ({ reads, steps }) =>
    `${count(reads, 'read')} of ${count(steps, 'step')} showed what one worker with all the data would have.`,
  picture: trainingPicture,
};

export const training = () => checkerOf('training', trainingKind);

/** A step takes tens of milliseconds, so this long without one is a stall. */
const timeoutS = 1.4;

/** Finds a stall in `shown`, the reads after healing. */
function standstill(shown: readonly Shown[]): Finding | null {
  const [first] = shown;
  const last = shown.at(-1);
  if (first === undefined || last === undefined) return null;
  const seconds = (last.read.invocation.time - first.read.invocation.time) / 1e9;
  const step = lastStep(shown);
  // It is no stall if the highest step was not yet reached in the first quarter of the reads.
  if (seconds < timeoutS || shown.slice(0, shown.length / 4).every((one) => one.step < step)) return null;
  const reason = `training is stalled: no worker got beyond step ${number(step)} in ${seconds.toFixed(1)} s, though nothing was broken any more`;
  return { kind: 'stands-still', isTimeout: true, reason, operation: indexOf(last), others: [indexOf(first)] };
}

const lastStep = (shown: readonly Shown[]): number => shown.reduce((last, { step }) => Math.max(last, step), 0);

const indexOf = ({ read }: Shown): number => read.invocation.index;

function trainingPicture(history: History): Picture {
  const shown = shownIn(pairs(history)).filter(({ step }) => Number.isFinite(step));
  const lanes = [...Map.groupBy(shown, ({ node }) => node)].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    title: 'What the workers had after each step',
    legend:
      'Each dot is a read of a worker’s parameters. It is green if they equal those of a single worker with all the data after that step.',
    states: { right: 'green', wrong: 'red' },
    unit: 'step',
    lanes: lanes.map(([name, all]) => ({
      name,
      marks: all.map(({ read, step, isRight }): Mark => ({
        name,
        state: isRight ? 'right' : 'wrong',
        from: step,
        operations: [read.invocation.index],
      })),
    })),
  };
}
