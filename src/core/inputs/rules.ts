/** What the types can't say: how strict each check is, limits of values, and advice. A type without a row gets the usual check. */

import { isObject } from '../json.ts';
import type { TypeName } from './schemas.ts';

type Limit = readonly [expected: string, holds: (value: unknown) => boolean];

export interface Rules {
  /** `own`: the object holds the user's own state or evidence, so only a near miss gets a warning. Default: `reported`. */
  readonly unknownNames?: 'refused' | 'reported' | 'own';
  /** Names that users know from another place, with advice. They are refused. */
  readonly elsewhere?: Readonly<Record<string, string>>;
  /** Fields that Clew's own functions add. */
  readonly extraNames?: readonly string[];
  /** Fields that are taken out before the check, while their misspellings stay. */
  readonly movedNames?: readonly string[];
  /** Fields in which no value stands for one of another type. */
  readonly strict?: readonly string[] | 'all';
  /** Fields that decide no verdict, or that programs could use for their own data. A mistake there gets a warning. */
  readonly lenient?: readonly string[] | 'optional' | 'all';
  /** Fields whose callbacks say whether something holds. A sentence or a list of violations must not count as true there. */
  readonly predicates?: readonly string[];
  /** Required fields that Clew can do without. */
  readonly mayLack?: readonly string[];
  /** The same in the argument of a function, such as `scenario`, which uses less of it than the commands do. */
  readonly argumentMayLack?: readonly string[];
  /** Callbacks that stay as they are, for their speed or their identity. Their callers check the results. */
  readonly unwrapped?: readonly string[] | 'all';
  readonly limits?: Readonly<Record<string, Limit>>;
  /** What is wrong with the object as a whole, as a predicate; null if nothing is. */
  readonly problem?: (object: Readonly<Record<string, unknown>>) => string | null;
}

const each = <Value>(names: readonly string[], value: Value) => Object.fromEntries(names.map((name) => [name, value]));
const isWhole = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) > 0;
const items = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const isInside = (pattern: unknown): boolean => !/^(?:\/|\.\.\/|$)/.test(String(pattern));

const whole: Limit = ['a whole number from 1', (value) => typeof value !== 'number' || isWhole(value)];
const count: Limit = ['a whole number from 0', (value) => value === 0 || isWhole(value)];
const amount: Limit = ['a number that is not negative', (value) => Number.isFinite(value) && Number(value) >= 0];

const closed: Rules = { unknownNames: 'refused', strict: 'all' };
const own: Rules = { unknownNames: 'own' };
const ofService = ['operations', 'always', 'inTheEnd', 'sometimes', 'holds'];
const set = 'write "settings"';
const initial = each(['initial', 'initialValue', 'initialState'], 'write "init"');
const withoutInit = { init: 'the model has the initial state: write "withInit(model, …)"' };
const inWatch = each(['onEvent', 'onReply', 'onRequest'], 'it belongs in the object that "watch" returns');
const withoutCheckers = each(['checkers', 'checker'], 'checkers belong to a workload or a definition');
const oneChecker = { checker: 'write "checkers", with a list' };

function contradiction({ valid, findings, checks, models }: Readonly<Record<string, unknown>>): string | null {
  // A spectrum also has findings for the models that nobody has promised.
  if (valid !== true || models !== undefined) return null;
  const failed = items(checks).filter((one) => isObject(one) && one['status'] === 'failed');
  const violation = [...items(findings), ...failed].filter(isObject).find(({ reason }) => typeof reason === 'string');
  return violation === undefined
    ? null
    : `"valid: true" with the violation "${String(violation['reason'])}": write "valid: false"`;
}

function ambiguousRequest(options: Readonly<Record<string, unknown>>): string | null {
  const { json, body, expectedStatuses, refusedStatuses } = options;
  if (json !== undefined && body !== undefined) return 'both "json" and "body": a request has one body';
  const status = items(expectedStatuses).find((one) => items(refusedStatuses).includes(one));
  return status === undefined ? null : `${Number(status)} in both "expectedStatuses" and "refusedStatuses"`;
}

export const rules: Readonly<Partial<Record<TypeName, Rules>>> = {
  ServerSystem: {
    strict: 'all',
    lenient: [
      'promise',
      'paper',
      'install',
      'versionCommand',
      'startsInOrder',
      'reset',
      'family',
      'dataTypes',
      'idiom',
    ],
    extraNames: ['races', 'cookies', 'isError'],
    movedNames: ofService,
    elsewhere: { ...each(ofService, 'it belongs in a call of defineSystem that has "operations"'), ...oneChecker },
    limits: {
      ...each(['maxClockSkewMs', 'memoryLimitMb', 'crashesAtOnce'], whole),
      ...each(['startsWithinS', 'connectsWithinS', 'answersWithinS', 'recoversWithinS'], amount),
      ...each(['settlesWithinS', 'outageS', 'port'], amount),
      sizes: ['a list of whole numbers from 1', (sizes) => items(sizes).every(isWhole)],
      logStatus: [
        'a list of regular expressions with a group named "term" or "commit"',
        (patterns) => items(patterns).every((one) => /\(\?<(?:term|commit)>/.test(String(one))),
      ],
      variations: [
        'an object with a list of values for each setting',
        (lists) => Object.values(lists as object).every((values) => items(values).length > 0),
      ],
    },
  },
  Role: { ...closed, limits: { count: whole, crashesAtOnce: whole, port: amount } },
  FeedOptions: { ...closed, limits: { crowdSize: whole } },
  BadDisk: {
    ...closed,
    limits: {
      withoutChecksums: [
        'a list of relative glob patterns',
        (all) => !items(all).some((one) => String(one).startsWith('/')),
      ],
    },
  },
  DamagedFiles: {
    ...closed,
    limits: {
      nodes: whole,
      files: [
        "a list of patterns inside the node's directory",
        (all) => items(all).length > 0 && items(all).every(isInside),
      ],
    },
  },
  ComposeProject: { strict: 'all' },
  FaultAction: { limits: { shapes: ['a list with at least one shape', (shapes) => items(shapes).length > 0] } },
  FaultBudget: { mayLack: ['progress', 'damage'] },
  Program: {
    strict: ['cwd'],
    elsewhere: {
      ...each(
        [
          'files',
          'ready',
          'prepare',
          'afterStart',
          'afterEachStart',
          'forbiddenLogs',
          'logFiles',
          'invariant',
          'claims',
        ],
        'it is a field of the definition, beside "run"',
      ),
      args: 'the arguments belong in "command"',
      environment: 'write "env"',
    },
  },
  AnyPromises: { strict: ['each'], predicates: ['always', 'sometimes'] },
  AnyOperation: {
    unknownNames: 'refused',
    strict: ['rateLimited'],
    limits: { weight: ['a number above 0', (weight) => Number(weight) > 0] },
  },
  ServerClient: { ...own, lenient: 'all', unwrapped: 'all' },
  ServerStatus: { ...own, lenient: 'all', strict: ['digest'] },
  RequestOptions: { lenient: ['headers'] },
  HttpRequestOptions: {
    ...closed,
    limits: {
      timeoutS: ['a number above 0, up to 86400', (value) => Number(value) > 0 && Number(value) <= 86_400],
    },
    problem: ambiguousRequest,
  },

  System: {
    argumentMayLack: ['description', 'survives', 'mutants', 'workloads'],
    lenient: ['promise', 'paper', 'family', 'dataTypes', 'idiom', 'figures', 'notPlanted', 'coverage'],
    elsewhere: oneChecker,
    limits: { maxClockSkewMs: whole },
  },
  Mutant: {
    extraNames: ['machine', 'sessions'],
    mayLack: ['broken', 'source', 'killedBy', 'faults'],
    lenient: ['broken', 'source', 'killedBy', 'rare'],
  },
  Protocol: {
    ...own,
    unwrapped: 'all',
    mayLack: ['onMessage', 'onTimer', 'onSynced', 'onRequest'],
    lenient: ['start', 'onMessage', 'onTimer', 'onSynced', 'onRequest'],
  },
  Response: { lenient: ['error', 'leader'] },
  Request: own,
  Adversary: { ...own, unwrapped: 'all' },
  Invariant: { mayLack: ['promise'], elsewhere: inWatch },
  InvariantWatch: {
    problem: ({ onEvent, onReply, onRequest }) =>
      (onEvent ?? onReply ?? onRequest) === undefined ? 'neither "onEvent" nor "onReply", so it checks nothing' : null,
  },
  ViolationReport: { lenient: 'optional', ...own },

  Workload: {
    lenient: ['picture'],
    problem: ({ completions }) =>
      completions === 'arguments'
        ? `a workload with "completions: 'arguments'", but a completion has the result: remove that field, and let the checkers read each argument from its invocation`
        : null,
  },
  WorkloadDefinition: closed,
  TypedOperation: closed,
  OperationOptions: closed,
  FaultScript: closed,
  ScriptStep: closed,
  Generator: { ...own, unwrapped: 'all' },
  Template: { elsewhere: each(['val', 'input', 'args', 'arguments'], 'write "value"') },
  Client: { ...own, lenient: ['close'] },
  SqlDialect: { mayLack: ['concat', 'isDuplicateKey'] },
  // A client may copy its invocation, as in Jepsen.
  Completion: { extraNames: ['f', 'key', 'process', 'time'], lenient: ['error', 'node', 'statements'] },
  Checker: { argumentMayLack: ['name'], lenient: ['description', 'summary', 'picture'] },
  HistoryPromise: { mayLack: ['statement'] },
  Verdict: { ...own, lenient: 'optional', strict: ['valid'], problem: contradiction },
  Watcher: own,
  Model: {
    ...own,
    unwrapped: ['step', 'key', 'equal', 'hash', 'from', 'ofKey', 'among'],
    lenient: [
      'name',
      'describe',
      'describeOperation',
      'explain',
      'guard',
      'reading',
      'unordered',
      'family',
      'key',
      'hash',
      'partition',
    ],
  },

  TimeoutBounds: { ...closed, limits: each(['effects', 'delay'], count) },

  FaultKind: { argumentMayLack: ['description', 'colour', 'needs', 'draw'] },
  FaultPlan: own,
  // The nemesis records wrong evidence with its fault, and goes on.
  ActiveFault: { ...own, lenient: ['done', 'observe', 'undo'] },
  Evidence: { mayLack: ['detail'] },
  CommandFaultDefinition: { mayLack: ['description'] },

  TestOptions: {
    elsewhere: { set, store: 'write "storeDirectory"', nemesis: 'write "faults"', ...withoutCheckers },
    strict: ['consistency'],
  },
  ReplayOptions: { elsewhere: { set } },
  RegressionOptions: { elsewhere: { set } },
  ScenarioOptions: {
    elsewhere: { set, checkers: 'write "promises"', invariants: 'they belong to the system' },
    lenient: ['idiom'],
  },
  RunObserver: own,
  CheckOptions: { elsewhere: withoutInit },
  LinearizableOptions: { elsewhere: withoutInit },
  MatcherOptions: { elsewhere: initial },
  ConsistencyOptions: { elsewhere: initial },
  SpectrumOptions: { elsewhere: initial },
  ConcurrencyOptions: { limits: each(['processes', 'operationsPerProcess', 'numRuns'], whole) },
  ConcurrentOperation: { limits: { weight: whole }, elsewhere: { args: 'write "arguments"' } },
};
