/** Runs the test commands of one run, each when its kind allows. */

import { isDriver, isFinal, type TestCommand } from '../../definitions/test-suite.ts';
import type { Clock } from '../../cluster/clock.ts';
import type { TestExit, TestRunner } from '../../cluster/cluster.ts';
import { UsageError } from '../../core/errors.ts';
import { fieldsOf } from '../../core/json.ts';
import type { Invocation } from '../generator/generator.ts';
import type { Completion } from '../workload.ts';

const firstRetryMs = 1000;

function describeEnd({ service, timeoutS }: TestCommand, status: string): string {
  if (status === 'down') return `could not run to its end, since the container of ${service} was down`;
  if (status === 'stopped') return 'was stopped for the eventually command';
  return status === 'timeout' ? `did not end within ${timeoutS} s` : `exited with ${status}`;
}

function describeExit(command: TestCommand, { status, output, isViolation }: TestExit): string {
  const end = `${isViolation === true ? 'reported a violation and ' : ''}${describeEnd(command, status)}`;
  return output === '' ? end : `${end}: ${output}`;
}

const hasPassed = ({ status, isViolation }: TestExit): boolean => status === 'code 0' && isViolation !== true;
const wasKilled = ({ status }: TestExit): boolean => ['down', 'timeout', 'stopped'].includes(status);

export class TestSession {
  readonly #runner: TestRunner;
  readonly #clock: Clock;
  /** The last command that must run alone, and the parallel ones since. */
  #exclusive: Promise<unknown> = Promise.resolve();
  readonly #parallel: Promise<unknown>[] = [];
  /** Nothing runs after a command has failed in `prepare`. */
  #failedFirst: Completion | null = null;
  /** The drivers that run or wait for their turn, and those that have passed at least once. */
  readonly #pendingDrivers: TestCommand[] = [];
  readonly #passedDrivers = new Set<TestCommand>();
  readonly #driversStop = new AbortController();
  #isStopRequested = false;
  /** What happened to the first driver that did not end by itself, as a clause. */
  #killedDriver: string | null = null;
  #final: TestCommand | null = null;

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
      if (!hasPassed(exit))
        this.#failedFirst ??= { type: 'fail', value: { first: command.name }, error: describeExit(command, exit) };
    }
  }

  /** Kills the drivers, as soon as each has passed once. Otherwise a slow driver could not be told from one that hangs. */
  stopDrivers(): void {
    this.#isStopRequested = true;
    if (this.#pendingDrivers.every((driver) => this.#passedDrivers.has(driver))) this.#driversStop.abort();
  }

  /** See `checker.ts` for the fields of a completion's value. */
  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    if (this.#failedFirst !== null) return this.#failedFirst;
    if (f === 'reach') return { type: 'ok', value: await this.#runner.haveReachedSystem() };
    const command = this.#commandNamed(key);
    if (command === undefined) return { type: 'info', value, error: 'is no test command of this run' };
    const fields = fieldsOf(value);
    const seed = Number(fields['CLEW_SEED'] ?? 0);
    const retried: string[] = [];
    if (isDriver(command)) this.#pendingDrivers.push(command);
    return this.#inTurn(command, async (): Promise<Completion> => {
      const obstacle = this.#reasonToSkip(command);
      if (obstacle !== null)
        return { type: 'info', value: { ...fields, status: 'skipped' }, error: `was skipped, since ${obstacle}` };
      if (isFinal(command)) this.#final = command;
      const exit = await (f === 'check' ? this.#untilPassed(command, seed, retried) : this.#runOnce(command, seed));
      if (hasPassed(exit)) return { type: 'ok', value: retried.length === 0 ? value : { ...fields, retried } };
      const { status, isViolation = false } = exit;
      // Faults may kill a command, or keep it waiting.
      const isUnknown = !isViolation && (f === 'check' ? status === 'down' : wasKilled(exit));
      return {
        type: isUnknown ? 'info' : 'fail',
        value: { ...fields, status, ...(isViolation && { isViolation }) },
        error: describeExit(command, exit),
      };
    });
  }

  /** A stored schedule may list another final command than its seed draws. */
  #commandNamed(key: string | undefined): TestCommand | undefined {
    const { commands, suite } = this.#runner;
    const template = commands.find(isFinal)?.template;
    const finals = suite.commands.filter((one) => isFinal(one) && one.template === template);
    return [...commands, ...finals].find(({ name }) => name === key);
  }

  #reasonToSkip({ kind }: TestCommand): string | null {
    if (this.#final !== null) return `${this.#final.name} has ended the run`;
    return kind === 'finally' ? this.#killedDriver : null;
  }

  async #runOnce(command: TestCommand, seed: number): Promise<TestExit> {
    if (!isDriver(command)) return this.#runner.run(command, seed);
    const { signal } = this.#driversStop;
    const exit = signal.aborted ? { status: 'stopped', output: '' } : await this.#runner.run(command, seed, signal);
    this.#pendingDrivers.splice(this.#pendingDrivers.indexOf(command), 1);
    if (hasPassed(exit)) this.#passedDrivers.add(command);
    if (wasKilled(exit)) this.#killedDriver ??= `${command.name} ${describeEnd(command, exit.status)}`;
    if (this.#isStopRequested) this.stopDrivers();
    return exit;
  }

  #inTurn({ kind }: TestCommand, run: () => Promise<Completion>): Promise<Completion> {
    if (kind === 'anytime') return run();
    const isParallel = kind === 'parallel_driver';
    const running = Promise.allSettled([this.#exclusive, ...(isParallel ? [] : this.#parallel.splice(0))]).then(run);
    if (isParallel) this.#parallel.push(running);
    else this.#exclusive = running;
    return running;
  }

  /** The commands of templates wait for the system by themselves, and get one attempt. `retried` collects the earlier failures. */
  async #untilPassed(command: TestCommand, seed: number, retried: string[] = []): Promise<TestExit> {
    const deadline = this.#clock.now() + (command.kind === 'ordinary' ? 1000 * command.recoveryS : 0);
    for (let attempt = 0; ; attempt++) {
      const isLast = this.#clock.now() >= deadline;
      const exit = await this.#runner.run(command, seed + attempt);
      if (isLast || exit.status === 'code 0' || exit.status === 'down' || exit.isViolation === true) return exit;
      retried.push(describeExit(command, exit));
      await this.#clock.sleep(
        Math.max(1, Math.min(firstRetryMs * 2 ** attempt, Math.ceil(deadline - this.#clock.now()))),
      );
    }
  }
}
