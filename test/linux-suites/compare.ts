/** Runs a suite on Linux and in the simulator, and says for each test how it has ended. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../src/core/errors.ts';
import { simulated } from '../sim/linux/simulated.ts';
import type { Suite } from './suites.ts';

export interface Outcome {
  /** `refused`: it did not pass, and the kernel named something that it does not simulate when the test ran alone. */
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

/** Returns the output of each test that has ended, or has hung or crashed; null for one that has passed. */
async function runOnce({ command, directory, env }: Suite, names: readonly string[], onOutput: OnOutput) {
  const ended = new Map<string, readonly string[] | null>();
  const outputs = new Map<string, readonly string[]>();
  let current = '';
  const onLine = (line: string): void => {
    current = beginning.exec(line)?.[1] ?? current;
    const [, result, name] = ending.exec(line) ?? [];
    if (name !== undefined) ended.set(name, result === 'PASS' ? null : (outputs.get(name) ?? []));
    else if (!/^\s*(?:=== |--- PASS|$)/.test(line))
      outputs.set(current, [...(outputs.get(current) ?? []).slice(-40), line]);
    onOutput(line);
  };
  const options = { env, limitS: silenceMaxS, onLine, ...(directory === undefined ? {} : { directory }) };
  let refusals: readonly string[] = [];
  try {
    const { how, usage } = await simulated(command(names), options);
    refusals = [...usage.unsupported];
    onLine(`the suite ended with ${how}`);
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown;
    onLine(thrown.message);
  }
  if (current !== '' && !ended.has(current)) ended.set(current, outputs.get(current) ?? []);
  return { ended, refusals, preamble: outputs.get('') ?? [] };
}

/**
 * Each test has one attempt. One that hangs or crashes ends its run, and the next run has the rest. One that has not
 * passed runs again alone, only to see what is refused to it and not to a run without tests.
 */
export async function inSimulator(suite: Suite, names: readonly string[], onOutput: OnOutput) {
  const outcomes: Record<string, Outcome> = {};
  let atStart: readonly string[] | undefined;
  for (let left = names; left.length > 0; left = left.filter((name) => !(name in outcomes))) {
    const { ended, preamble } = await runOnce(suite, left, onOutput);
    const due = [...ended].filter(([name]) => left.includes(name));
    if (due.length === 0) throw new Error(`the suite has run no test:\n${preamble.join('\n')}`);
    for (const [name, output] of due) {
      outcomes[name] = { kind: 'pass', refusals: [], output: [] };
      if (output === null) continue;
      const common = (atStart ??= (await runOnce(suite, ['none'], onOutput)).refusals);
      const refusals = (await runOnce(suite, [name], onOutput)).refusals.filter((one) => !common.includes(one));
      outcomes[name] = { kind: refusals.length > 0 ? 'refused' : 'different', refusals, output };
    }
  }
  return outcomes;
}
