/** Runs a suite on Linux and in the simulator, and says for each test how it has ended. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../src/core/errors.ts';
import type { Usage } from '../../src/sim/linux/usage.ts';
import { simulated } from '../sim/linux/simulated.ts';
import type { Suite } from './suites.ts';

export interface Outcome {
  /** `refused`: it did not pass, and the kernel named something that it does not simulate while the test ran. */
  readonly kind: 'pass' | 'refused' | 'different';
  readonly refusals: readonly string[];
  /** The end of what a test that did not pass has printed. */
  readonly output: readonly string[];
}

type OnOutput = (line: string) => void;

/** Subtests count as a part of their test. */
const beginning = /^=== (?:RUN|CONT|NAME) +([^\s/]+)/;
const ending = /^--- (PASS|FAIL|SKIP): ([^\s/]+)(?: |$)/;
/** A test that prints nothing for this much virtual time hangs. */
const silenceMaxS = 120;

export function passedOnLinux({ command, directory, env }: Suite): readonly string[] {
  const [program = '', ...args] = command([]);
  const scratch = mkdtempSync(join(tmpdir(), 'clew-suite-'));
  try {
    const options = { cwd: directory ?? scratch, env, encoding: 'utf8', maxBuffer: 2 ** 28 } as const;
    const lines = spawnSync(program, args, options).stdout.split('\n');
    return [...new Set(lines.flatMap((line) => (line.startsWith('--- PASS') ? (ending.exec(line)?.[2] ?? []) : [])))];
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Returns the outcomes of the tests that have ended, and of one that has hung or crashed. */
async function runOnce(
  { command, directory, env }: Suite,
  names: readonly string[],
  onOutput: OnOutput,
): Promise<Map<string, Outcome>> {
  const outcomes = new Map<string, Outcome>();
  const logs = new Map<string, { readonly refusals: Set<string>; readonly output: string[] }>();
  const logOf = (name: string) => {
    const log = logs.get(name) ?? { refusals: new Set<string>(), output: [] };
    logs.set(name, log);
    return log;
  };
  const end = (name: string, hasPassed: boolean): void => {
    const { refusals, output } = logOf(name);
    const kind = refusals.size > 0 ? 'refused' : 'different';
    const failure: Outcome = { kind, refusals: [...refusals], output: output.slice(-60) };
    outcomes.set(name, hasPassed ? { kind: 'pass', refusals: [], output: [] } : failure);
  };
  let current = '';
  let recent: readonly string[] = [];
  let lastUs = -1;
  const onLine = (line: string, { unsupported }: Usage, nowUs: number): void => {
    // The lines of one instant come together, after its refusals. These count for each test that ran in it.
    if (nowUs !== lastUs) [recent, lastUs] = [[...unsupported], nowUs];
    unsupported.clear();
    const before = current;
    current = beginning.exec(line)?.[1] ?? current;
    for (const test of [before, current]) for (const what of recent) logOf(test).refusals.add(what);
    const [, result, name] = ending.exec(line) ?? [];
    if (name !== undefined) end(name, result === 'PASS');
    else if (!line.startsWith('=== ') && line.trim() !== '') logOf(current).output.push(line);
    onOutput(line);
  };
  const options = { env, limitS: silenceMaxS, onLine, ...(directory === undefined ? {} : { directory }) };
  try {
    const { how } = await simulated(command(names), options);
    logOf(current).output.push(`the suite ended with ${how}`);
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown;
    logOf(current).output.push(thrown.message);
    if (!thrown.message.includes('Clew has a bug')) logOf(current).refusals.add(thrown.message.split('\n')[0] ?? '');
  }
  if (current !== '' && !outcomes.has(current)) end(current, false);
  // No test has begun, so none ever will.
  if (outcomes.size === 0)
    for (const name of names) outcomes.set(name, { ...logOf(''), kind: 'different', refusals: [] });
  return outcomes;
}

/** Each test has one attempt. One that hangs or crashes ends its run, and the next run has the rest. */
export async function inSimulator(
  suite: Suite,
  names: readonly string[],
  onOutput: OnOutput,
): Promise<Readonly<Record<string, Outcome>>> {
  const outcomes: Record<string, Outcome> = {};
  for (let left = names; left.length > 0; left = left.filter((name) => !(name in outcomes))) {
    const ended = await runOnce(suite, left, onOutput);
    if (!left.some((name) => ended.has(name))) throw new Error(`the suite ran other tests than ${left.join(', ')}`);
    for (const [name, outcome] of ended) if (left.includes(name)) outcomes[name] = outcome;
  }
  return outcomes;
}
