/** Where a schema differs from its type. */

import type { Schema } from '../../src/core/inputs/schema.ts';

/** Any other exported function gets a signature, and a test then demands that it checks its arguments. */
export const uncheckedFunctions: readonly string[] = [
  // Their definitions are checked when Clew loads or uses them.
  ...['defineConfig', 'defineSystem', 'defineWorkload', 'promised', 'linearizableAs', 'nondeterministic', 'withInit'],
  ...['lift', 'phases', 'repeat', 'any', 'cycle', 'eachThread', 'flipFlop', 'untilOk'],
  // They check their own arguments, and `lift` their generators.
  ...['reserve', 'independentKeys', 'weighted', 'zipf'],
  // Its options depend on its first argument.
  'dataChecker',
  // They run inside the system under test, which does not load the schemas.
  ...['invariant', 'isSignedByClient', 'silent', 'twins', 'always', 'sometimes', 'unreachable'],
  // They take only plain values, or objects that Clew has made.
  ...['random', 'historyOf', 'pairs', 'byKey', 'mergeValid', 'spectrumModelNamed', 'requestClient', 'dataTypeOf'],
  ...['multiRegister', 'semaphore', 'newId', 'oneOf', 'resultOf', 'refusal', 'mongodb', 'mysql', 'postgres'],
  ...['allDone', 'background', 'untilObserved', 'someNodes', 'holdAll', 'releaseAll', 'findReturn', 'killNode'],
  ...['planEdges', 'planGroups', 'planNode', 'planNodes', 'planNumber', 'allEdges', 'edgesOf', 'split'],
];

const each = (names: readonly string[], schema: Schema) => Object.fromEntries(names.map((name) => [name, schema]));

/** By the name of a type. */
export const typeSchemas: Readonly<Record<string, Schema>> = {
  Json: 'json',
  RegExp: 'regexp',
  ReadonlyMap: 'map',
  Checker: { type: 'Checker' },
  FaultCommands: { type: 'FaultAction' },
  // The readers check histories, `prepareModel` models, and `lift` and `Clients` what generators yield.
  ...each(['History', 'HistoryColumns', 'CompactHistory', 'AnyHistory', 'Chunks'], 'any'),
  ...each(['Model', 'OwnModel', 'GeneratorLike', 'Step', 'Iterable'], 'any'),
  ReadRecord: { returns: 'any' },
  TransformOperation: { returns: 'any' },
  // Clew or a driver makes these.
  ...each(['NemesisTarget', 'StepGuard', 'SqlConnection', 'TimedOperation', 'Recorded', 'TestSuite'], 'object'),
};

const names = ['string', { list: 'string' }] as const;

/** By `Type.field` or `function.parameter`. */
export const fieldSchemas: Readonly<Record<string, Schema>> = {
  // The compiler can't resolve these without the user's own types.
  'ConcurrencyOptions.operations': { record: { type: 'ConcurrentOperation' } },
  'ConcurrentOperation.arguments': { list: 'object' },
  'AnyPromises.promise': ['class', 'undefined'],
  'scenario.options': { type: 'ScenarioOptions' },

  // These get a better message where they are used, with the names that exist.
  'RedisOptions.appendfsync': 'string',
  'TestOptions.cluster': 'string',
  'consistency.atLeast': ['string', 'null'],
  ...each(['SpectrumOptions.only', 'consistency.options.only'], { list: 'string' }),
  ...each(['SpectrumOptions.also', 'consistency.options.also'], ['string', 'null']),
  'toPass.asked': ['string', { type: 'Checker' }],
  'FaultKind.needs': { list: 'string' },
  // A protocol may state a list too.
  ...each(['System.consistency', 'ServerSystem.consistency'], [...names, { returns: names, settingsAt: 1 }]),
  // These are converted to text, and lack the settings when Clew first tries `run`.
  ...each(['Program.command', 'ClientProgram.command'], { list: 'json' }),
  ...each(['Program.env', 'ClientProgram.env'], { record: 'json' }),
  'Model.key': { returns: ['string', 'number', 'bigint', 'boolean', 'null'] },
  'LinearizableOptions.budgetMs': ['number', 'undefined'],

  // The loader checks each of these.
  ...each(['System.checkers', 'ServerSystem.checkers'], { list: ['string', 'object'] }),
  'ScriptStep.start': ['string', 'object'],
  ...each(['FaultKind.script', 'FaultKind.bound', 'Workload.ownClient', 'Workload.declaredOperations'], 'object'),
  ...each(['WorkloadDefinition.model', 'TypedOperation.types'], 'object'),
  'WorkloadDefinition.operations': { record: { type: 'TypedOperation' } },
  'WorkloadDefinition.settings': { record: 'json' },
  'WorkloadDefinition.checkers': {
    record: [{ returns: [{ list: { type: 'WrongCall' } }, { type: 'Verdict' }] }, { type: 'Checker' }],
  },
  'WrongCall.call': 'object',
  'WrongCall.others': { list: 'object' },
  'WorkloadDefinition.client': 'function',

  // Their types say less than Clew relies on.
  ...each(['ServerSystem.status', 'Role.status'], { returns: { type: 'ServerStatus' }, awaited: true }),
  ...each(
    ['start', 'onMessage', 'onRequest', 'onTimer', 'onSynced'].map((name) => `Protocol.${name}`),
    { returns: 'any' },
  ),
  ...each(['InvariantWatch.onRequest', 'Watcher.record', 'Generator.next', 'Adversary.sent'], { returns: 'any' }),

  // These hold objects that Clew has made.
  'protocolClient.cluster': 'object',
  ...each(['MessageChoice.from', 'MessageChoice.to'], ['string', 'number', 'object', { list: 'any' }]),
};
