/**
 * The options of `clew test`, a row each. A row has the flag, says how the option enters a run's plan, and how it appears in the command
 * that repeats the run. `resolve-test.ts` makes the plan.
 */

import type { FaultKind } from '../../../nemesis/fault.ts';
import type { Json, Mutant, SystemFace } from '../../definitions/protocol.ts';
import { requestedCount } from '../../definitions/roles.ts';
import { defaultSize } from '../../definitions/server.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import type { NamedPods } from '../../cluster/kubernetes/named-pods.ts';
import type { NamedHosts } from '../../cluster/ssh/hosts.ts';
import { worldKinds, type WorldKind } from '../../sim/engine/draw-knobs.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { count } from '../../history/format.ts';
import { machinesOf, type DrawnFields, type DrawnSchedule, type Omission, type RunPlan } from '../../store/plan.ts';
import { planLimits } from '../../store/read-plan.ts';
import { checkRequired } from '../../store/required-checks.ts';
import type { Acceptance } from '../../store/acceptance.ts';
import type { Workload, WorkloadMix } from '../../workloads/workload.ts';
import { withoutConfig } from './config-file.ts';
import { modelNamed } from './requirements.ts';
import { clewCommand, quote, settingArg } from '../../core/shell.ts';

export const randomSeed = (): number => Math.floor(Math.random() * 2 ** 32);

/** The options of `runTest`. Everything but the system has a default. */
export interface TestOptions {
  /** The name of a bundled system, or the path of a module that exports `system`. */
  readonly system: string;
  /**
   * The name of a workload that the system serves, or the path of a module that exports `workload`. Flag: `--workload`.
   * @defaultValue the first that the system serves
   */
  readonly workload?: string;
  /**
   * Names of bundled faults, such as `['kill', 'partition:leader']`, paths of modules that export `fault`, `['all']` or
   * `['none']`. Flag: `--faults`.
   * @defaultValue all; for a mutant, those that it needs
   */
  readonly faults?: readonly string[];
  /**
   * Injects timed faults, this many seconds apart on average. Flag: `--fault-interval`.
   * @defaultValue the faults of a cluster react to it; 4 for a service
   */
  readonly faultIntervalS?: number;
  /**
   * Where the nodes run. Flag: `--cluster`.
   * @defaultValue `auto`
   * @see docs/reference/commands.md#clusters
   */
  readonly cluster?: ClusterKind | 'auto';
  /**
   * For the clusters `ssh` and `existing`: a host for each node. Flag: `--hosts`.
   * @defaultValue none
   */
  readonly hosts?: readonly string[];
  /**
   * The configuration file of `ssh`. Flag: `--ssh-config`.
   * @defaultValue the user's own
   */
  readonly sshConfig?: string;
  /**
   * For the cluster `kubernetes`: the namespace of the pods. Flag: `--namespace`.
   * @defaultValue none
   * @see docs/guides/kubernetes.md
   */
  readonly namespace?: string;
  /**
   * The label selector of the pods that are nodes, such as `app=etcd`. Flag: `--selector`.
   * @defaultValue none
   * @see docs/guides/kubernetes.md
   */
  readonly selector?: string;
  /**
   * The image of the agent that injects the faults in a pod. Flag: `--agent-image`.
   * @defaultValue none
   * @see docs/guides/kubernetes.md
   */
  readonly agentImage?: string;
  /**
   * The container of the server in each pod. Flag: `--container`.
   * @defaultValue the pod's only container, or the one that its annotation names as the default
   * @see docs/guides/kubernetes.md
   */
  readonly container?: string;
  /**
   * The context of `kubectl`. Flag: `--context`.
   * @defaultValue the current one
   * @see docs/guides/kubernetes.md
   */
  readonly context?: string;
  /**
   * The label selector of the operator's pods, for the fault `operator`. Flag: `--operator-selector`.
   * @defaultValue none
   * @see docs/guides/kubernetes.md
   */
  readonly operatorSelector?: string;
  /**
   * The namespace of the operator's pods. Flag: `--operator-namespace`.
   * @defaultValue that of the nodes
   * @see docs/guides/kubernetes.md
   */
  readonly operatorNamespace?: string;
  /**
   * The network, disks and clocks of a simulated run: `plain`, or `drawn` from the seed. Flag: `--world`.
   * @defaultValue `plain`; for a mutant, the one that it needs
   */
  readonly world?: WorldKind;
  /**
   * The number of nodes. Flag: `--nodes`.
   * @defaultValue the first of the system's `sizes`, or 5
   */
  readonly nodes?: number;
  /**
   * A number of client threads, or `'3n'` for three per node. Each node of your own servers gets a client,
   * unless the number is 1. Flag: `--concurrency`.
   * @defaultValue `'2n'`
   */
  readonly concurrency?: number | string;
  /**
   * Operations per second over all clients; 0 is as fast as they can. Flag: `--rate`.
   * @defaultValue 100
   */
  readonly rate?: number;
  /**
   * How the workload mixes its operations, such as `{ reads: 0.9 }`. Flag: `--mix`.
   * @defaultValue set by the workload
   */
  readonly mix?: WorkloadMix;
  /**
   * For how many seconds clients and faults run. Flag: `--time-limit`.
   * @defaultValue 50, and longer for servers with slow failovers or several roles
   */
  readonly timeLimitS?: number;
  /**
   * The seed of all random choices. Flag: `--seed`.
   * @defaultValue a random one
   */
  readonly seed?: number;
  /**
   * The name of a known bug to plant. Flag: `--mutant`.
   * @defaultValue none
   */
  readonly mutant?: string;
  /**
   * False: a mutant does not choose the workload, faults, world or settings that expose it. Flag: `--no-hints`.
   * @defaultValue `true`
   */
  readonly hints?: boolean;
  /**
   * The number of runs, each with the next seed. Flag: `--runs`.
   * @defaultValue 1
   */
  readonly runs?: number;
  /**
   * Stops at the first violation, and starts no more runs. Flag: `--fail-fast`.
   * @defaultValue `false`
   */
  readonly failFast?: boolean;
  /**
   * Known failures, as in `clew.config.ts`. They are reported, but do not make the result invalid.
   * @defaultValue none
   * @see docs/reference/commands.md#known-failures
   */
  readonly accept?: readonly Acceptance[] | undefined;
  /**
   * The checks that have to run, or there is no verdict: `['all']`, kinds such as `'method'`, names such as
   * `'operation:cas'`, and exceptions such as `'-fault:clock'`. An exception with a name also waives a check that is
   * required by default. Flag: `--require-checks`.
   * @defaultValue only those that are always required
   * @see docs/reference/commands.md#failing-on-checks-that-did-not-run
   */
  readonly requireChecks?: readonly string[];
  /**
   * Sends each line that a node prints to the observer. Flag: `--logs`.
   * @defaultValue `false`
   */
  readonly logs?: boolean;
  /**
   * How many MB of log files and data an invalid run keeps of its real servers; 0 keeps none. Flag: `--keep-files`.
   * @defaultValue 1,000
   */
  readonly keepFilesMb?: number;
  /**
   * Records the packets of a real cluster in `packets.pcap`. Flag: `--capture`.
   * @defaultValue `false`
   */
  readonly capture?: boolean;
  /**
   * `invariants`: check only the client history. Real nodes of a protocol then record no inputs. Flag: `--without`.
   * @defaultValue none
   */
  readonly without?: Omission;
  /**
   * The directory for the files of runs. Flag: `--store`.
   * @defaultValue `store`
   */
  readonly storeDirectory?: string;
  /**
   * Also finds the consistency models that the history satisfies, as `--consistency spectrum` does.
   * @defaultValue `false`
   */
  readonly consistency?: boolean;
  /**
   * The model of consistency that must hold. Flag: `--at-least`.
   * @defaultValue none
   */
  readonly atLeast?: string;
  /**
   * Overrides the system's own settings. Flag: `--set`.
   * @defaultValue none
   */
  readonly settings?: Readonly<Record<string, Json>>;
}

export const defaults = {
  nodes: defaultSize,
  concurrency: '2n',
  rate: 100,
  timeLimitS: 50,
  faultIntervalS: 4,
  runs: 1,
  keepFilesMb: 1000,
  storeDirectory: 'store',
} as const;

/** The default number of nodes for `system`. */
export const defaultNodes = ({ sizes }: SystemFace): number => sizes?.[0] ?? defaults.nodes;

const survived = {
  traitors: 'no Byzantine node',
  damage: 'no damaged disk',
  progress: 'no node that is down',
} as const;

/** A warning if the system tolerates fewer kinds of fault with `nodes` than with its default size; otherwise null. */
export function tooFewNodes(system: SystemFace, nodes: number): string | null {
  const { name, budget, sizes = [1] } = system;
  const survives = (what: keyof typeof survived, size: number): boolean => (budget?.[what]?.(size) ?? 0) > 0;
  const most = defaultNodes(system);
  const all = nodes < most ? (['traitors', 'damage', 'progress'] as const) : [];
  const lost = all.filter((kind) => survives(kind, most) && !survives(kind, nodes));
  if (lost.length > 0) {
    let enough = nodes + 1;
    while (!lost.every((kind) => survives(kind, enough))) enough++;
    const what = lost.map((kind) => survived[kind]).join(', ');
    return `with ${count(nodes, 'node')}, ${name} survives ${what}: that takes ${enough}`;
  }
  const least = Math.min(...sizes);
  return nodes < least ? `${name} is meant for ${least} nodes or more, and has ${nodes}` : null;
}

const limits = { ...planLimits, runs: 1_000_000 } as const;

/** Returns `value`. Throws a UsageError unless it is from `low` to `high`. */
export function within(what: string, value: number, low: number, high: number, whole: boolean): number {
  if (Number.isFinite(value) && value >= low && value <= high && (!whole || Number.isInteger(value))) return value;
  throw new UsageError(`${what} must be a ${whole ? 'whole ' : ''}number from ${low} to ${high}, not ${value}`);
}

export function concurrencyOf(requested: number | string, nodes: number): number {
  const match = /^(\d+)(n?)$/.exec(String(requested));
  if (match === null)
    throw new UsageError(`concurrency must be a number or a number per node like 2n, not ${requested}`);
  return within('concurrency', Number(match[1]) * (match[2] === 'n' ? nodes : 1), 1, limits.concurrency, true);
}

function mixOf({ name, mixes = [] }: Workload, requested: WorkloadMix = {}): WorkloadMix {
  for (const [what, value] of Object.entries(requested)) {
    if (!mixes.some((known) => known === what)) {
      if (mixes.length === 0) throw new UsageError(`the workload ${name} does not support --mix`);
      throw unknownName(`part of the mix of ${name}`, what, mixes);
    }
    const isShare = what === 'reads' || what === 'readers' || what === 'unusual';
    within(what, value as number, isShare ? 0 : 1, isShare ? 1 : limits.mix, !isShare && what !== 'keySkew');
  }
  const { transactionLength = Infinity, transactionLengthMin = 1 } = requested;
  if (transactionLengthMin > transactionLength) throw new UsageError('transactionLengthMin is above transactionLength');
  return requested;
}

/** The system, workload and cluster of a test. Some options are checked against them. */
export interface Tested {
  readonly system: SystemFace;
  readonly mutant: Mutant | null;
  readonly workload: Workload;
  readonly nodes: readonly string[];
  readonly cluster: ClusterKind | 'auto';
}

/** What all runs of the test have in common. The seed decides the rest. */
export interface CommonPlan extends Omit<RunPlan, 'rules'> {
  readonly course: DrawnSchedule & { readonly timeLimitS: number };
}

/** The options' contributions, by destination. The fields that a plan requires are always present. */
interface Parts {
  readonly plan: Partial<RunPlan> & Pick<RunPlan, 'concurrency' | 'seed' | 'settings'>;
  readonly course: Partial<DrawnFields> & Pick<CommonPlan['course'], 'rate' | 'mix' | 'timeLimitS'>;
  /** Not stored in the plan. */
  readonly around: SeriesOptions;
}

/** The options of a test that its plans don't store. */
export interface SeriesOptions {
  /** Counts only where the run is simulated. */
  readonly world: WorldKind;
  /** The user has chosen no world. */
  readonly isDefaultWorld: boolean;
  /** Null unless the user has chosen timed faults. */
  readonly faultIntervalS: number | null;
  /** The user has set a time limit. */
  readonly hasTimeLimit: boolean;
  /** The user has set the rate, so no row of the table of loads adds to it. */
  readonly hasRate: boolean;
  /** The user has set the number of clients, so those rows get no spare ones. */
  readonly hasConcurrency: boolean;
  /** A mutant gets the faults, the workload and the settings that expose it. */
  readonly hints: boolean;
  /** How many runs the test has, each with the next seed. */
  readonly runs: number;
  /** The entries of `--require-checks`. */
  readonly requiredChecks: readonly string[];
  /** The lines that nodes print are shown while the run goes on. */
  readonly logs: boolean;
  /** The packets of a real cluster are recorded. */
  readonly capture: boolean;
  /** How much of the servers' files an invalid run keeps. */
  readonly keepFilesMb: number;
}

/** What is needed to print the command that repeats a run. */
interface Repeatable extends Pick<
  SeriesOptions,
  'world' | 'faultIntervalS' | 'hasTimeLimit' | 'hasRate' | 'hasConcurrency' | 'hints' | 'requiredChecks'
> {
  readonly plan: CommonPlan;
  readonly system: SystemFace;
  readonly faults: readonly FaultKind[];
  /** The path of the user's module that a fault comes from, by the name of the fault. */
  readonly faultModules: Readonly<Record<string, string>>;
  /** A list of its faults would give another run. */
  readonly needsDefaultFaults?: boolean;
  readonly cluster: ClusterKind;
  readonly hosts?: NamedHosts | undefined;
  readonly pods?: { readonly named: NamedPods } | undefined;
  readonly seed: number;
}

/** How the command line parses the flag's value, if it is not a string. */
export type Reading = 'number' | 'seconds' | 'faults' | 'list' | 'setting' | 'omission' | 'queue';

interface OptionRow<Value> {
  readonly flag: string;
  readonly help: string;
  readonly takes?: Reading;
  readonly defaultValue?: string;
  /** Validate the option, apply its default, and return its contribution to `Parts`. They throw a UsageError. */
  readonly plan?: (value: Value, test: Tested) => Partial<Parts['plan']>;
  readonly course?: (value: Value, test: Tested) => Partial<Parts['course']>;
  readonly around?: (value: Value, test: Tested) => Partial<Parts['around']>;
  /** The flag's value in the command that repeats the run. Null omits the flag. */
  readonly again?: (run: Repeatable) => string | number | boolean | null | readonly string[];
}

/** Options that exist only on the command line. */
interface CommandOptions {
  readonly watch?: boolean;
  readonly keep?: boolean;
  readonly queue?: object;
  readonly nights?: string;
  readonly allowKnown?: boolean;
  readonly allowSecrets?: boolean;
  readonly json?: boolean;
}

export type Options = Omit<TestOptions, 'system' | 'accept'> & CommandOptions;
type Rows = { readonly [Name in keyof Options]-?: OptionRow<Options[Name]> };

const unless = <Value>(defaultValue: Value | undefined, value: Value): Value | null =>
  value === defaultValue ? null : value;

/** `src/cli/help.ts` groups them for `--help`. */
export const testOptions = {
  workload: {
    flag: '--workload <name>',
    help: `the operations of clients: a name (${clewCommand()} list workloads), or a module that exports "workload" (default: the first that the system serves)`,
    again: ({ system, plan }) => unless(system.workloads[0], plan.workload),
  },
  faults: {
    flag: '--faults <kinds>',
    help: `comma-separated kinds (${clewCommand()} list faults) or modules that export "fault"; all; none (default: all, or with --mutant the faults that expose the bug)`,
    takes: 'faults',
    again: ({ faults, faultModules, needsDefaultFaults }) =>
      needsDefaultFaults === true ? 'all' : faults.map(({ name }) => faultModules[name] ?? name).join(',') || 'none',
  },
  faultIntervalS: {
    flag: '--fault-interval <time>',
    help: `inject timed faults, this far apart on average (default: the faults of a cluster react to it; for a service, ${defaults.faultIntervalS}s)`,
    takes: 'seconds',
    around: (seconds) => ({
      faultIntervalS: seconds === undefined ? null : within('fault interval', seconds, 0.1, 3600, false),
    }),
    again: ({ faultIntervalS }) => faultIntervalS,
  },
  cluster: {
    flag: '--cluster <kind>',
    help: 'auto, docker, netns or sim; ssh or existing, with --hosts; kubernetes, with --selector; local for nodes of Maelstrom',
    defaultValue: 'auto',
    again: ({ cluster }) => cluster,
  },
  hosts: {
    flag: '--hosts <hosts>',
    help: 'comma-separated, one for each node: SSH destinations for --cluster ssh, addresses for --cluster existing',
    takes: 'list',
    // Only those that were used, since their number is the default of --nodes.
    again: ({ hosts, plan }) => hosts?.hosts.slice(0, machinesOf(plan).length).join(',') ?? null,
  },
  sshConfig: {
    flag: '--ssh-config <file>',
    help: 'the configuration file of ssh (default: your own)',
    again: ({ hosts }) => hosts?.sshConfig ?? null,
  },
  namespace: {
    flag: '--namespace <name>',
    help: 'for --cluster kubernetes: the namespace of the pods',
    again: ({ pods }) => pods?.named.namespace ?? null,
  },
  selector: {
    flag: '--selector <labels>',
    help: 'the label selector of the pods that are nodes, such as app=etcd',
    again: ({ pods }) => pods?.named.selector ?? null,
  },
  agentImage: {
    flag: '--agent-image <image>',
    help: 'the image of the agent that injects the faults in a pod',
    again: ({ pods }) => pods?.named.agentImage ?? null,
  },
  container: {
    flag: '--container <name>',
    help: 'the container of the server in each pod (default: the only one, or the annotated default)',
    again: ({ pods }) => pods?.named.container ?? null,
  },
  context: {
    flag: '--context <name>',
    help: 'the context of kubectl (default: the current one)',
    again: ({ pods }) => pods?.named.context ?? null,
  },
  operatorSelector: {
    flag: '--operator-selector <labels>',
    help: 'the label selector of the pods of an operator, for the fault operator',
    again: ({ pods }) => pods?.named.operatorSelector ?? null,
  },
  operatorNamespace: {
    flag: '--operator-namespace <name>',
    help: 'the namespace of those pods (default: that of --namespace)',
    again: ({ pods }) => pods?.named.operatorNamespace ?? null,
  },
  world: {
    flag: '--world <kind>',
    help: 'world of simulated runs: plain (local network, fast disks, accurate clocks) or drawn from the seed (default: plain, or with --mutant the world that exposes the bug)',
    around(value, { mutant, cluster }) {
      const world = value ?? mutant?.world ?? 'plain';
      if (!worldKinds.includes(world)) throw unknownName('world', world, worldKinds);
      if (value === undefined || cluster === 'sim') return { world, isDefaultWorld: value === undefined };
      throw new UsageError('only simulated runs have a world to choose: add --cluster sim, or leave out --world');
    },
    // A mutant may choose the world by itself, and its choice may change.
    again: ({ cluster, world }) => (cluster === 'sim' ? world : null),
  },
  nodes: {
    flag: '--nodes <count>',
    help: `number of nodes (default: set by the system, or ${defaults.nodes})`,
    takes: 'number',
    again: ({ system, plan }) =>
      unless(defaultNodes(system), requestedCount(system, plan.nodes, plan.settings) ?? defaultNodes(system)),
  },
  concurrency: {
    flag: '--concurrency <n>',
    help: `number of client threads; 2n is two per node (default: ${defaults.concurrency}, and more for the burst of servers)`,
    plan(value, { nodes, workload }) {
      const least = workload.minConcurrency?.(nodes.length) ?? 1;
      const concurrency = concurrencyOf(value ?? defaults.concurrency, nodes.length);
      if (value !== undefined && concurrency < least)
        throw new UsageError(`the workload ${workload.name} needs a --concurrency of at least ${least}`);
      return { concurrency: Math.max(least, concurrency) };
    },
    around: (value) => ({ hasConcurrency: value !== undefined }),
    again: ({ plan, hasConcurrency }) => (hasConcurrency ? plan.concurrency : null),
  },
  rate: {
    flag: '--rate <ops/s>',
    help: `operations per second of all clients together; 0 is no limit (default: ${defaults.rate}, and a burst for servers)`,
    takes: 'number',
    course: (value = defaults.rate) => ({ rate: within('rate', value, 0, limits.rate, false) }),
    around: (value) => ({ hasRate: value !== undefined }),
    again: ({ plan, hasRate }) => (hasRate ? plan.course.rate : null),
  },
  mix: {
    flag: '--mix <name=value,…>',
    help: 'the mix of operations, such as reads=0.2,activeKeys=3 (default: set by the workload)',
    course: (value, { workload }) => ({ mix: mixOf(workload, value) }),
    again: ({ plan }) => Object.entries(plan.course.mix).map(settingArg).join(',') || null,
  },
  timeLimitS: {
    flag: '--time-limit <time>',
    help: `how long clients and faults run (default: ${defaults.timeLimitS}s, and longer for servers with slow failovers or several roles)`,
    takes: 'seconds',
    course: (value = defaults.timeLimitS) => ({ timeLimitS: within('time limit', value, 1, limits.timeLimitS, false) }),
    around: (value) => ({ hasTimeLimit: value !== undefined }),
    again: ({ plan, hasTimeLimit }) => (hasTimeLimit ? plan.course.timeLimitS : null),
  },
  seed: {
    flag: '--seed <number>',
    help: 'seed of all random choices (default: a random one, which is shown)',
    takes: 'number',
    plan: (value = randomSeed()) => ({ seed: within('seed', value, 0, Number.MAX_SAFE_INTEGER, true) }),
    again: ({ seed }) => seed,
  },
  mutant: {
    flag: '--mutant <name>',
    help: `plant a known bug (${clewCommand()} list mutants)`,
    again: ({ plan }) => plan.mutant,
  },
  hints: {
    flag: '--no-hints',
    help: 'with --mutant: keep the usual workload, faults and world, as if the bug were unknown',
    around: (hints = true) => ({ hints }),
    again: ({ hints }) => !hints || null,
  },
  settings: {
    flag: '--set <name=value>',
    help: 'a setting of the system, such as fsync=off; can be repeated',
    takes: 'setting',
    plan: (settings = {}) => ({ settings }),
    again: ({ plan }) => Object.entries(plan.settings).map(settingArg),
  },
  runs: {
    flag: '--runs <count>',
    help: `number of runs, each with the next seed (default: ${defaults.runs})`,
    takes: 'number',
    around: (value = defaults.runs) => ({ runs: within('runs', value, 1, limits.runs, true) }),
  },
  without: {
    flag: '--without <checks>',
    help: 'with "invariants": skip the invariants and check only the client history',
    takes: 'omission',
    plan: (value) => omitUndefined({ without: value && [value] }),
    again: ({ plan }) => plan.without ?? null,
  },
  requireChecks: {
    flag: '--require-checks <checks>',
    help: 'give no verdict if one of these checks did not run: all, kinds such as method, names such as operation:cas, and exceptions such as -fault:clock, which also waive a check that is required by default',
    takes: 'list',
    around: (value) => ({ requiredChecks: checkRequired(value) }),
    again: ({ requiredChecks }) => requiredChecks.join(',') || null,
  },
  failFast: {
    flag: '--fail-fast',
    help: 'stop at the first violation, and start no more runs',
    plan: (failFast) => (failFast === true ? { failFast } : {}),
    again: ({ plan }) => plan.failFast === true || null,
  },
  logs: {
    flag: '--logs',
    help: 'show the lines that nodes print while the run goes on',
    around: (logs = false) => ({ logs }),
  },
  keepFilesMb: {
    flag: '--keep-files <MB>',
    help: `how much of the servers' log files and data an invalid run keeps (default: ${defaults.keepFilesMb})`,
    takes: 'number',
    around: (value = defaults.keepFilesMb) => ({ keepFilesMb: within('--keep-files', value, 0, 1e9, false) }),
  },
  capture: {
    flag: '--capture',
    help: 'record the packets of a real cluster with tcpdump',
    around: (capture = false) => ({ capture }),
  },
  keep: {
    flag: '--keep',
    help: 'leave the real cluster running after the last run, or the first invalid one',
  },
  watch: {
    flag: '--watch',
    help: 'repeat the run whenever the module of the system, or a file that it imports, changes',
  },
  consistency: {
    flag: '--consistency <model>',
    help: 'spectrum: find the consistency models that the run satisfies; or one model that must hold',
    plan: (value) => (value === true ? { consistency: { atLeast: null } } : {}),
    again: ({ plan }) => (plan.consistency === undefined ? null : 'spectrum'),
  },
  atLeast: {
    flag: '--at-least <model>',
    help: 'with --consistency spectrum: the model that must hold',
    plan: (value) => (value === undefined ? {} : { consistency: { atLeast: modelNamed(value) } }),
    again: ({ plan }) => plan.consistency?.atLeast ?? null,
  },
  queue: {
    flag: '--queue <url>',
    help: `distribute the runs to machines that run "${clewCommand()} work <url>": redis://host or postgres://host/database`,
    takes: 'queue',
  },
  allowSecrets: {
    flag: '--allow-secrets',
    help: 'with --queue: send the files of a service even if they seem to have a secret',
  },
  nights: {
    flag: '--nights <file>',
    help: 'continue the series in this JSON file with new seeds, and say which failures are new',
  },
  allowKnown: {
    flag: '--allow-known',
    help: 'with --nights: only a new failure gives exit code 1',
  },
  storeDirectory: {
    flag: '--store <dir>',
    help: `directory for the files of runs (default: ${defaults.storeDirectory})`,
  },
  json: {
    flag: '--json',
    help: 'print the result as one JSON document; progress and errors go to stderr',
  },
} as const satisfies Rows;

export const optionRows = Object.entries(testOptions) as readonly (readonly [keyof Options, OptionRow<unknown>])[];

type Camel<Text extends string> = Text extends `${infer First}-${infer Rest}`
  ? `${First}${Capitalize<Camel<Rest>>}`
  : Text;
/** The name of an option in `clew.config.ts`: of `--time-limit <time>`, `timeLimit`. */
export type FlagOf<Name extends keyof Options> = (typeof testOptions)[Name]['flag'] extends `--${infer Long} ${string}`
  ? Camel<Long>
  : (typeof testOptions)[Name]['flag'] extends `--no-${infer Negated}`
    ? Camel<Negated>
    : (typeof testOptions)[Name]['flag'] extends `--${infer Switch}`
      ? Camel<Switch>
      : never;

/** Merges the contributions of all options to one destination. */
export function partsOf<Place extends keyof Parts>(place: Place, options: TestOptions, test: Tested): Parts[Place] {
  const parts = optionRows.map(([name, row]) => row[place]?.((options as Options)[name], test));
  return Object.assign({}, ...parts) as Parts[Place];
}

/** The most informative options come first. */
const leading: readonly string[] = ['settings', 'mutant', 'world', 'seed', 'cluster'];

/** The command line that repeats the run with this seed. It includes every option that differs from its default. */
export function commandOf(run: Repeatable): string {
  const rows = optionRows.toSorted(([a], [b]) => leading.indexOf(b) - leading.indexOf(a));
  const args = rows.flatMap(([, { flag, again }]) => {
    const [long = ''] = flag.split(' ');
    const after = again?.(run) ?? [];
    return [after].flat().flatMap((one) => (one === true ? long : [long, String(one)]));
  });
  return [clewCommand(), ...['test', run.plan.system, ...args, ...withoutConfig()].map(quote)].join(' ');
}
