/** Gives a workload the tests of a compose project, in the simulator and on Docker alike. */

import { commandsOfRun, type TestSuite } from '../../definitions/test-suite.ts';
import { RunError, UsageError } from '../../core/errors.ts';
import type { TestRunner } from '../cluster.ts';
import { ServiceFailed, type ProjectContainers, type ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import type { Driver } from './calls.ts';
import { quoted } from '../../core/crash-output.ts';

const pollMs = 100;
/** How long to wait for a signal that may never come. */
const possibleSignalMs = 60_000;
/** For services without a health check. */
const graceMs = 1000;
const quotedLines = 5;
const lineMax = 300;

/** A compose file has no functions to call, so it needs no client process. */
export const noClients: Driver = {
  call: ({ what }) => Promise.resolve(what === 'methods' ? { methods: [], offered: [] } : {}),
  close: () => undefined,
};

interface TestRunnerOptions {
  readonly suite: TestSuite;
  readonly seed: number;
  readonly site: () => Site<ServerMachines>;
  readonly startsWithinMs: number;
}

function containersAt({ machines }: Site<ServerMachines>): ProjectContainers {
  if (machines.containers === undefined) throw new RunError('this cluster has no containers to run tests in');
  return machines.containers;
}

function checkRunning({ machines, look }: Site<ServerMachines>): void {
  for (const { name } of machines.all) {
    const { status, isRestarting, printed } = look(name);
    if (status !== 'down' || isRestarting) continue;
    throw new UsageError(
      `the service ${name} exited before the tests began; ${quoted(printed)}. If it is meant to end, give it the label clew.faults: "false"`,
    );
  }
}

async function untilSetUp(
  { suite: { setupSignal }, site, startsWithinMs }: TestRunnerOptions,
  isSetUp: () => boolean,
): Promise<void> {
  const { clock, waiting } = site();
  const isOver = (): boolean => site().isOver() || waiting.signal?.aborted === true;
  await containersAt(site()).untilHealthy(startsWithinMs, isOver);
  const withinMs = { required: startsWithinMs, possible: possibleSignalMs, none: graceMs }[setupSignal];
  const deadline = clock.now() + withinMs;
  if (setupSignal !== 'none')
    waiting.say?.(
      `waiting up to ${withinMs / 1000} s for the end of the set-up; the label clew.signals-setup: "false" skips that`,
    );
  do {
    await clock.sleep(pollMs);
    if (isOver()) return;
    checkRunning(site());
  } while (!isSetUp() && clock.now() < deadline);
  if (setupSignal === 'required' && !isSetUp())
    throw new ServiceFailed(`no service has signalled the end of the set-up within ${withinMs / 1000} s`);
}

/** Call `onSetUp` when a program signals the end of the set-up. */
export function testRunner(options: TestRunnerOptions): TestRunner & { readonly onSetUp: () => void } {
  let isSetUp = false;
  const { suite, site } = options;
  const commands = commandsOfRun(suite, options.seed);
  return {
    suite,
    commands,
    untilSetUp: () => untilSetUp(options, () => isSetUp),
    onSetUp: () => void (isSetUp = true),
    async run({ service, argv, timeoutS, violationCodes = [], violationPattern }, seed, signal) {
      const pattern = violationPattern === undefined ? null : new RegExp(violationPattern);
      let match = undefined as string | undefined;
      const last: string[] = [];
      const line = (text: string): void => {
        site().emit(service, 'log', text);
        if (pattern?.test(text) === true) match ??= text.trim().slice(0, lineMax);
        if (text.trim() !== '' && last.push(text.trim().slice(0, lineMax)) > quotedLines) last.shift();
      };
      if (site().isOver()) return { status: 'down', output: '' };
      const status = await containersAt(site()).exec({ service, argv, seed, timeoutMs: 1000 * timeoutS, line, signal });
      const isViolation = match !== undefined || violationCodes.some((code) => status === `code ${code}`);
      return { status, output: match ?? last.join(' | '), isViolation };
    },
    async haveReachedSystem() {
      const services = new Set(commands.map(({ service }) => service));
      if (suite.sharesVolume || site().machines.all.some(({ name }) => services.has(name))) return true;
      return (await Promise.all([...services].map((service) => containersAt(site()).hasTraffic(service)))).includes(
        true,
      );
    },
  };
}
