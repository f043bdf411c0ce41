/** `clew test <system>`: runs a system under faults and checks the history of its clients. */

import { Command, Option } from 'commander';
import { UsageError } from '../core/errors.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { parseQueue, type QueueAddress } from '../search/remote/address.ts';
import {
  randomSeed,
  optionRows,
  type Options,
  type Reading,
  type TestOptions,
  type FlagOf,
} from '../runner/resolve/test-options.ts';
import { clewCommand } from '../core/shell.ts';
import type { Acceptance } from '../store/acceptance.ts';
import { isKeeper } from './keeper.ts';
import type { SeriesRunner } from './nights/series.ts';
import {
  parseFaults,
  parseList,
  parseMix,
  parseNumber,
  parseOmission,
  parseSeconds,
  parseSetting,
  requiredSystem,
} from './option-values.ts';
import { runAndReport } from './run-output.ts';
import { verboseOption, wrapped, type Verbosity } from './screen.ts';
import { stderr, stdout } from './terminal.ts';

/** Options whose type on the command line differs from that in the API. */
interface FlagValues extends Omit<Options, 'mix' | 'consistency' | 'queue'> {
  /** Such as `reads=0.2,activeKeys=3`. */
  readonly mix?: string;
  readonly consistency?: string;
  readonly queue?: QueueAddress;
}

/** The options as commander parses them, named like their flags. The runner checks names, and suggests the nearest. */
export type TestFlags = { readonly [Name in keyof FlagValues as FlagOf<Name>]?: FlagValues[Name] } & {
  /** From the configuration file only: on the command line it is the argument. */
  readonly system?: string;
  /** From the configuration file only. */
  readonly accept?: readonly Acceptance[];
};

const parsers: Readonly<Record<Reading, (text: string, before?: never) => unknown>> = {
  number: parseNumber,
  seconds: parseSeconds,
  faults: parseFaults,
  list: parseList,
  setting: parseSetting,
  omission: parseOmission,
  queue: parseQueue,
};

/** @internal */
export const optionsOf = (): readonly (readonly [name: string, option: Option])[] =>
  optionRows.map(([name, { flag, help, takes, defaultValue: defaultBound }]) => {
    const option = new Option(flag, help).default(defaultBound);
    return [
      name,
      takes === undefined ? option : option.argParser<unknown>((text, before) => parsers[takes](text, before as never)),
    ];
  });

/** @internal */
export function toTestOptions(system: string, flags: TestFlags): TestOptions {
  const all = optionsOf().map(([name, option]) => [name, flags[option.attributeName() as keyof TestFlags]] as const);
  const {
    watch: _watch,
    keep: _keep,
    queue: _queue,
    allowSecrets: _allowSecrets,
    json: _json,
    nights: _nights,
    allowKnown: _allowKnown,
    ...options
  } = Object.fromEntries(all);
  const { mix, consistency, atLeast, accept } = flags;
  return {
    ...omitUndefined(options),
    ...omitUndefined({ mix: mix === undefined ? mix : parseMix(mix) }),
    ...omitUndefined({ accept }),
    ...placing(consistency, atLeast),
    system,
  };
}

/** `--consistency spectrum` only reports which models hold; with any other value that model must hold. */
function placing(model: string | undefined, atLeast: string | undefined): Partial<TestOptions> {
  if (model === undefined || model === 'spectrum') return { consistency: model !== undefined };
  if (atLeast !== undefined) throw new UsageError('--at-least goes with --consistency spectrum');
  return { consistency: true, atLeast: model };
}

async function testAndKeep(system: string, flags: TestFlags & Verbosity): Promise<void> {
  if (flags.watch === true) throw new UsageError('--keep would leave a cluster for each change: leave out --watch');
  const { keepCluster, startKeeper } = await import('./keep-cluster.ts');
  if (!isKeeper()) return startKeeper();
  const { prepareTest } = await import('../runner/run-test.ts');
  const [options, json] = [toTestOptions(system, flags), flags.json === true];
  await keepCluster((leave) =>
    runAndReport(async (observer, signal) => (await prepareTest(options, leave)).run(observer, signal), {
      json,
      verbosity: flags,
      system: options.system,
    }),
  );
}

/** @internal The types of the package don't need commander. */
export function testCommand(): Command {
  const command = new Command('test').argument(
    '[system]',
    `a bundled system (${clewCommand()} list systems), the path of a module that exports "system", or a compose file`,
  );
  for (const [, option] of optionsOf()) command.addOption(option);
  command.option(...verboseOption);
  return command.action(async (argument: string | undefined, flags: TestFlags & Verbosity) => {
    const named = argument ?? flags.system;
    if (named === undefined && flags.json !== true)
      stdout.write(`${wrapped((await import('./system-overview.ts')).systemOverview(), process.stdout)}\n`);
    const system = requiredSystem('test', named);
    if (flags.queue !== undefined && (flags.keep === true || flags.capture === true))
      throw new UsageError('--keep and --capture are for runs on this machine: leave out --queue');
    if (flags.nights !== undefined && (flags.keep === true || flags.watch === true))
      throw new UsageError('--nights does not go with --keep or --watch');
    if (flags.keep === true) return testAndKeep(system, flags);
    if (flags.watch === true) {
      const [{ watchSystem }, { systemModule }] = await Promise.all([
        import('./watch.ts'),
        import('../runner/resolve/extensions.ts'),
      ]);
      const again = process.argv.slice(2).filter((word) => word !== '--watch');
      if (flags.seed === undefined) again.push('--seed', String(randomSeed()));
      await watchSystem(await systemModule(system), again);
      return;
    }
    const options = toTestOptions(system, flags);
    const { nights: path, allowKnown: allowsKnown = false, json = false } = flags;
    const run = await runnerFor(flags);
    if (path === undefined)
      await runAndReport((observer, signal) => run(options, observer, signal), {
        json,
        verbosity: flags,
        system: options.system,
      });
    else
      await (
        await import('./nights/series.ts')
      ).runSeriesNight(options, { path, allowsKnown, json, verbosity: flags }, run);
  });
}

async function runnerFor({ queue, allowSecrets }: TestFlags): Promise<SeriesRunner> {
  if (queue === undefined) return (await import('../runner/run-test.ts')).runTest;
  const [{ connect }, { runTestElsewhere }] = await Promise.all([
    import('../search/remote/queue.ts'),
    import('../search/remote/runs.ts'),
  ]);
  const connection = await connect(queue, (line) => stderr.write(`${line}\n`), allowSecrets);
  return (options, observer, signal) => runTestElsewhere(connection, options, observer, signal);
}
