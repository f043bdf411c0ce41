/**
 * The user's own test programs as a workload. Each start of one is an operation, so that campaigns, shrinking and reports
 * work as for any other. Its value seeds the program's random numbers.
 */

import { testsWorkload } from '../../core/tests-workload.ts';
import { type TestCommand } from '../../definitions/test-suite.ts';
import type { Cluster, TestRunner } from '../../cluster/cluster.ts';
import { UsageError } from '../../core/errors.ts';
import { random } from '../../core/random.ts';
import { any, lift, onThreads, phases, stagger } from '../generator/index.ts';
import { passes } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { afterHealing, testExits, testExitsOf } from './checker.ts';
import { TestSession } from './session.ts';

/** Each start of a program costs as much as hundreds of requests. */
const parallelMax = 4;
const intervalS = 0.2;

const sessions = new WeakMap<TestRunner, TestSession>();

function sessionOf({ tests, clock }: Cluster): TestSession {
  if (tests === undefined) throw new UsageError(`the workload ${testsWorkload} needs a compose project`);
  return sessions.getOrInsertComputed(tests, () => new TestSession(tests, clock));
}

const ofKind = (all: readonly TestCommand[], ...kinds: readonly TestCommand['kind'][]): readonly TestCommand[] =>
  all.filter(({ kind }) => kinds.includes(kind));

const seedFor = (seed: number, purpose: string): number => random(seed, purpose).int(1e9);

/**
 * Antithesis kills the drivers when an `eventually` command starts, which leaves their work half done. Only half of such runs
 * do so, since a driver may check its results at its end.
 */
const stopsDrivers = (tests: readonly TestCommand[], seed: number): boolean =>
  ofKind(tests, 'eventually').length > 0 && seedFor(seed, 'stop') % 2 === 0;

export const testCommands: Workload = {
  name: testsWorkload,
  description: 'runs the tests of a compose project, and checks their exit codes',
  needs: [],
  // The checker judges each command, and runs the tests again after healing.
  isExcused: () => true,
  async beforeFaults(cluster, seed, startSeed) {
    await sessionOf(cluster).untilReady(seedFor(startSeed, 'first'));
    cluster.endStart?.();
    await sessionOf(cluster).prepare('first', seedFor(seed, 'first'));
  },
  onHealing(cluster, seed) {
    if (stopsDrivers(cluster.tests?.commands ?? [], seed)) sessionOf(cluster).stopDrivers();
  },
  generator({ tests = [], seed: runSeed, isHealed }) {
    const start = ({ name, kind }: TestCommand, seed: number) => ({
      f: kind === 'ordinary' ? 'test' : 'drive',
      key: name,
      value: { CLEW_SEED: seedFor(seed, 'command') },
    });
    const repeated = ofKind(tests, 'ordinary', 'parallel_driver', 'serial_driver', 'anytime');
    const threads = ofKind(tests, 'parallel_driver', 'anytime').length > 0 ? parallelMax : 1;
    const isOver = (): boolean => repeated.length === 0 || (stopsDrivers(tests, runSeed) && isHealed?.() === true);
    const starts = lift(({ seed }) => (isOver() ? null : start(random(seed, 'choice').pick(repeated), seed)));
    return any(
      lift(ofKind(tests, 'singleton_driver').map((command) => start(command, runSeed))),
      onThreads((thread) => Number(thread) < threads, stagger(intervalS, starts)),
    );
  },
  finalGenerator: ({ tests = [], seed }) =>
    phases(
      ...ofKind(tests, 'ordinary', 'eventually', 'finally').map(({ name }) =>
        lift([{ f: 'check', key: name, value: { CLEW_SEED: seedFor(seed, name) } }]),
      ),
      lift([{ f: 'reach' }]),
    ),
  // Shrinking must not move the final commands, or their assertions, into the faults.
  settledFor: (check, kind) =>
    check === testExits.name && !kind.endsWith(afterHealing) ? null : ({ f }) => f === 'check' || f === 'reach',
  open(cluster) {
    const session = sessionOf(cluster);
    return { invoke: (operation) => session.invoke(operation), close: () => undefined };
  },
  promise: passes(testExits),
  checkers: (_budgetMs, tests) => [testExitsOf(tests)],
};
