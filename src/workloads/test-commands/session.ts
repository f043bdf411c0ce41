/** Runs the test commands of one run, each when its kind allows. */

import type { TestCommand } from '../../../systems/test-suite.ts';
import type { Clock } from '../../cluster/clock.ts';
import type { TestExit, TestRunner } from '../../cluster/cluster.ts';
import { UsageError } from '../../core/errors.ts';
import { fieldsOf } from '../../core/json.ts';
import type { Invocation } from '../generator/generator.ts';
import type { Completion } from '../workload.ts';

const firstRetryMs = 1000;

function describeExit({ service, timeoutS }: TestCommand, { status, output }: TestExit): string {
  if (status === 'down') return `could not run to its end, since the container of ${service} was down`;
  const end = status === 'timeout' ? `did not end within ${timeoutS} s` : `exited with ${status}`;
  return output === '' ? end : `${end}: ${output}`;
}

export class TestSession {
  readonly #runner: TestRunner;
  readonly #clock: Clock;
  /** The last command that must run alone, and the parallel ones since. */
  #exclusive: Promise<unknown> = Promise.resolve();
  readonly #parallel: Promise<unknown>[] = [];
  /** Nothing runs after a command has failed in `prepare`. */
  #failedFirst: Completion | null = null;

  constructor(runner: TestRunner, clock: Clock) {
    this.#runner = runner;
    this.#clock = clock;
  }

  /** Services without a health check are ready when the ordinary tests pass. */
  async untilReady(seed: number): Promise<void> {
    await this.#runner.untilSetUp();
    await this.prepare('ordinary', seed);
  }

  /** Runs the commands of this kind, before any fault. */
  async prepare(kind: 'ordinary' | 'first', seed: number): Promise<void> {
    for (const command of this.#runner.commands.filter((one) => one.kind === kind)) {
      const exit = await this.#untilPassed(command, seed);
      if (exit.status === 'down')
        throw new UsageError(
          `tests can't run in the service ${command.service}, which has exited: give it "command: sleep infinity"`,
        );
      if (exit.status !== 'code 0')
        this.#failedFirst ??= { type: 'fail', value: { first: command.name }, error: describeExit(command, exit) };
    }
  }

  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    if (this.#failedFirst !== null) return this.#failedFirst;
    if (f === 'reach') return { type: 'ok', value: await this.#runner.haveReachedSystem() };
    const command = this.#runner.commands.find(({ name }) => name === key);
    if (command === undefined) return { type: 'info', value, error: 'this run has no such test command' };
    const seed = Number(fieldsOf(value)['CLEW_SEED'] ?? 0);
    const exit = await this.#inTurn(command, () =>
      f === 'check' ? this.#untilPassed(command, seed) : this.#runner.run(command, seed),
    );
    if (exit.status === 'code 0') return { type: 'ok', value };
    // Faults may kill a command, or keep it waiting.
    const isUnknown = exit.status === 'down' || (exit.status === 'timeout' && f !== 'check');
    return { type: isUnknown ? 'info' : 'fail', value, error: describeExit(command, exit) };
  }

  #inTurn({ kind }: TestCommand, run: () => Promise<TestExit>): Promise<TestExit> {
    if (kind === 'anytime') return run();
    const isParallel = kind === 'parallel_driver';
    const running = Promise.allSettled([this.#exclusive, ...(isParallel ? [] : this.#parallel.splice(0))]).then(run);
    if (isParallel) this.#parallel.push(running);
    else this.#exclusive = running;
    return running;
  }

  /** The commands of templates wait for the system by themselves, and get one attempt. */
  async #untilPassed(command: TestCommand, seed: number): Promise<TestExit> {
    const deadline = this.#clock.now() + (command.kind === 'ordinary' ? 1000 * command.recoveryS : 0);
    for (let attempt = 0; ; attempt++) {
      const isLast = this.#clock.now() >= deadline;
      const exit = await this.#runner.run(command, seed + attempt);
      if (isLast || exit.status === 'code 0' || exit.status === 'down') return exit;
      await this.#clock.sleep(
        Math.max(1, Math.min(firstRetryMs * 2 ** attempt, Math.ceil(deadline - this.#clock.now()))),
      );
    }
  }
}
