/** `clew test-all <system>`: a test for each combination of workloads, faults and settings. */

import { Command, Option } from 'commander';
import type { Json } from '../definitions/protocol.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { clewCommand } from '../core/shell.ts';
import { parseFaults, parseList, parseNumber, parseSetting, requiredSystem } from './option-values.ts';
import { optionsOf, toTestOptions, type TestFlags } from './test.ts';

type FaultSets = readonly (readonly string[])[];
type Values = Readonly<Record<string, readonly Json[]>>;

interface Flags extends Omit<TestFlags, 'workload' | 'faults' | 'set'> {
  readonly workload?: readonly string[];
  readonly faults?: FaultSets;
  readonly set?: Values;
}

function addWorkloads(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, ...parseList(text)];
}

function addFaults(text: string, before: FaultSets = []): FaultSets {
  return [...before, parseFaults(text)];
}

function addValue(text: string, before: Values = {}): Values {
  const [[name, value]] = Object.entries(parseSetting(text)) as [[string, Json]];
  return { ...before, [name]: [...(Object.hasOwn(before, name) ? (before[name] ?? []) : []), value] };
}

/** The options that take several values here. */
const axes = (): Readonly<Record<string, Option>> => ({
  workload: new Option(
    '--workload <names>',
    'comma-separated workloads (default: all that the system serves)',
  ).argParser(addWorkloads),
  faults: new Option(
    '--faults <kinds>',
    'the faults of one test, as for "test"; repeat it for more tests; "each" is a test for each fault (default: all)',
  ).argParser(addFaults),
  settings: new Option(
    '--set <name=value>',
    'a setting of the system; repeat a name to test each of its values',
  ).argParser(addValue),
  runs: new Option('--runs <count>', 'number of runs of each test, each with the next seed (default: 1)').argParser(
    parseNumber,
  ),
});

/** They apply to a single test. */
const notOffered: readonly string[] = ['watch', 'queue', 'allowSecrets', 'keep', 'nights', 'allowKnown'];

/** @internal The types of the package don't need commander. */
export function testAllCommand(): Command {
  const command = new Command('test-all').argument(
    '[system]',
    `a bundled system (${clewCommand()} list systems), or the path of a module that exports "system"`,
  );
  const own = axes();
  for (const [name, option] of optionsOf()) if (!notOffered.includes(name)) command.addOption(own[name] ?? option);
  return command.action(async (argument: string | undefined, { workload, faults, set, ...flags }: Flags) => {
    const { settings: _none, ...common } = toTestOptions(requiredSystem('test-all', argument ?? flags.system), flags);
    const { testAll } = await import('./test-all-runs.ts');
    await testAll(
      { ...common, ...omitUndefined({ workloads: workload, faultSets: faults, settings: set }) },
      flags.json === true,
    );
  });
}
