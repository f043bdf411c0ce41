/** Validates the definition of a system: its types, and then what its fields demand of each other. */

import { distance } from 'fastest-levenshtein';
import { spectrumModelNamed, spectrumNames } from '../../../checkers/spectrum/lattice.ts';
import { canChangeMembers, programsOf, sampleParts, type ServerSystem } from '../../definitions/server.ts';
import { postgres, redis } from '../../sim/servers/index.ts';
import { faultKinds, faultKindsOf, serviceFaults } from '../../../nemesis/index.ts';
import { nearestName, unknownName, UsageError } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';
import { checkOperations, operationExamples } from './definition-operations.ts';
import { checkRoles } from './definition-roles.ts';
import type { System } from '../../definitions/protocol.ts';
import { families } from '../../definitions/families.ts';
import { checkDataTypes } from './definition-data-types.ts';
import { countingIn, withCallbackCalls, type CallbackCalls } from '../../core/inputs/callback-calls.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { isInputError } from '../../core/inputs/place.ts';
import { settingsWatcher } from '../../core/inputs/setting-reads.ts';
import { ownValuesOf } from '../../definitions/own-parts.ts';
import { definedIn } from '../../definitions/define.ts';
import { faultActionsOf } from '../../definitions/fault-commands.ts';

/** A right value for the fields whose type does not make one obvious. */
const examples = {
  name: "'tickets'",
  description: "'gives out tickets'",
  promise: "'no ticket is given out twice'",
  consistency: "'eventual'",
  family: "'leaderless'",
  dataTypes: "{ set: 'add-wins' }",
  paper: "'the documentation, 2026'",
  workloads: "['register']",
  survives: "['kill', 'partition']",
  excludedFaults: "['power']",
  maxClockSkewMs: '500',
  claims: "['replicas-agree']",
  sizes: '[3]',
  run: "() => ({ command: ['node', 'server.ts'] })",
  image: "'redis:7'",
  compose: "{ file: 'compose.yml', nodes: ['web'] }",
  roles: '{ controller: { count: 3, hasClients: false }, broker: {} }',
  upgrade: "{ image: 'redis:8' }",
  crashesAtOnce: "'minority'",
  restartGroup: 'async (nodes, { stop, start, run }) => { … }',
  volume: "'/data'",
  logFiles: "['logs/*.log']",
  forbiddenLogs: '[/panic/]',
  logStatus: '[/became leader at term (?<term>\\d+)/]',
  damage: "{ files: ['data/*.log'], mayRefuse: true }",
  badDisk: "{ survives: ['errors', 'hangs', 'corruption', 'loss'] }",
  needs: '{ redis: redis() }',
  paths: "['/usr/lib/postgresql/*/bin']",
  install: "'apt-get install redis-server'",
  versionCommand: "() => ['redis-server', '--version']",
  files: "() => ({ 'my.conf': 'port 8080' })",
  prepare: "() => [{ command: ['initdb'] }]",
  ready: '({ host }) => httpRequest(`http://${host}:8080`)',
  port: '8080',
  afterStart: "() => [{ command: ['join'] }]",
  afterEachStart: 'async ({ host }) => { … }',
  join: 'async (node, { at }) => { … }',
  leave: 'async (node, { at }) => { … }',
  setup: 'async (nodes) => { … }',
  reset: 'async (nodes) => { … }',
  faultCommands: "{ compact: { start: ({ host }) => ['compact', host] } }",
  startsWithinS: '60',
  connectsWithinS: '5',
  answersWithinS: '5',
  recoversWithinS: '10',
  failsOn: "['unexpected-errors']",
  settlesWithinS: '60',
  memoryLimitMb: '1024',
  outageS: '90',
  feed: '{ coalesces: true }',
  client: '({ host }) => ({ read: (key) => … })',
  status: "async (node) => ({ role: 'leader' })",
  time: 'async (node) => Date.now()',
  replicaDigest: 'async (node) => checksum',
  invariant: 'async (node) => undefined',
  availability: '() => 0.99',
  settingNames: "['reads']",
  variations: '{ snapshotEvery: [1000, 10] }',
  firstNode: '() => 0',
} satisfies Partial<Record<keyof ServerSystem, string>>;

type Refuse = (why: string) => never;

/**
 * Throws a UsageError that names the first mistake in the definition that `module` exports. Returns the definition to
 * use, whose callbacks check their results.
 */
export function checkDefinition(module: string, definition: unknown): System | ServerSystem {
  const subject = `the definition in ${module}`;
  const refuse: Refuse = (why) => {
    throw new UsageError(`${subject} is wrong: ${why}`);
  };
  const given = isObject(definition) ? definition : {};
  const watchSettings = settingsWatcher(String(given['name']));
  // A definition that lacks "client" does not look like a server yet.
  const isServer = 'client' in given || definedIn in given;
  checkDataTypes(module, given);
  if (!isServer) return checkInput('System', definition as System, { subject, watchSettings, isExport: true });
  if (typeof given['promise'] === 'function')
    refuse(
      `"promise" is a class, which needs "operations": the operations that clients can call, with a method of the class for each`,
    );
  const { family } = given;
  const nearFamily = typeof family === 'string' ? nearestName(family, families) : undefined;
  if (nearFamily !== undefined && nearFamily !== family)
    refuse(unknownName('family', String(family), families).message);
  const calls: CallbackCalls = new Map();
  const system = checkInput('ServerSystem', definition as ServerSystem, {
    subject,
    watchSettings,
    watchCallback: countingIn(calls),
    examples: { ...examples, ...operationExamples },
  });
  checkModelsAndFaults(system, refuse);
  if (system.promises !== undefined) checkOperations(system.promises, refuse);
  checkRoles(system, refuse);
  checkCompose(system, refuse);
  checkRun(system);
  // It recognizes `redis` by its identity, which a checked callback has lost.
  checkNeeds(definition as ServerSystem);
  checkRepair(system, refuse);
  checkFaultCommands(system, refuse);
  checkExcludedFaults(system, refuse);
  return withCallbackCalls(system, calls);
}

function checkModelsAndFaults(system: ServerSystem, refuse: Refuse): void {
  const { consistency, survives } = system;
  const own = ownValuesOf(system).faults.map(({ name }) => name);
  const fault = survives.find((one) => !own.includes(one) && nearFault(one) !== undefined);
  if (fault !== undefined) refuse(`"survives": unknown fault "${fault}"; did you mean "${nearFault(fault) ?? ''}"?`);
  for (const name of [consistency].flat()) {
    if (typeof name === 'string' && spectrumModelNamed(name) === null)
      refuse(`"consistency": ${unknownName('model', name, spectrumNames).message}`);
  }
}

function checkCompose({ compose }: ServerSystem, refuse: Refuse): void {
  const { nodes = [], others = [] } = compose ?? {};
  const twice = [...nodes, ...others].find((name, i, all) => all.indexOf(name) < i);
  if (twice !== undefined) refuse(`"compose" names the service ${twice} twice`);
}

/** Calls `run`, so that a wrong result shows before anything starts. */
function checkRun(system: ServerSystem): void {
  for (const { runs, server } of sampleParts(system)) {
    for (const version of [runs, runs.upgrade ?? {}]) {
      try {
        programsOf(version, server);
      } catch (thrown) {
        // It may need settings. The start of the nodes reports its own errors.
        if (isInputError(thrown)) throw thrown;
      }
    }
  }
}

function checkRepair(system: ServerSystem, refuse: Refuse): void {
  if (system.badDisk?.repair === 'rejoin' && !canChangeMembers(system))
    refuse(`"repair: 'rejoin'" of "badDisk" needs "join" and "leave"`);
}

function checkFaultCommands(system: ServerSystem, refuse: Refuse): void {
  for (const [name, { start, request, stop, actsAs }] of Object.entries(faultActionsOf(system))) {
    const wrong = (why: string): never => refuse(`"${name}" in "faultCommands" ${why}`);
    const bundled = faultKindsOf({ ...system, faultCommands: {} }).map((kind) => kind.name);
    if (!/^[a-z][\w-]*$/i.test(name)) wrong('needs a name of letters, digits and hyphens');
    if ([...bundled, 'all', 'none', 'each'].includes(name)) wrong('has the name of a bundled fault: choose another');
    if (actsAs !== undefined && stop === undefined)
      wrong('has "actsAs", so it needs a "stop" that brings the node back');
    if (request !== undefined && start !== undefined) wrong('has both "start" and "request": keep one');
    if (request === undefined && start === undefined)
      wrong(`needs functions that return commands: write "start: ({ host }) => ['ping', host]"`);
  }
}

function checkExcludedFaults(system: ServerSystem, refuse: Refuse): void {
  if (system.excludedFaults === undefined) return;
  const known = [
    ...faultKindsOf({ ...system, hasPods: true }),
    ...serviceFaults([]),
    ...ownValuesOf(system).faults,
  ].map(({ name }) => name);
  const unknown = system.excludedFaults.find((name) => !known.includes(name));
  if (unknown !== undefined) refuse(`"excludedFaults": ${unknownName('fault', unknown, known).message}`);
}

/** Host names reserved for nodes and clients. */
const taken = /^(?:n\d+|clients)$/;

/** Validates `needs`, whose keys are host names. Throws a UsageError for an unusable entry. */
function checkNeeds({ name: system, needs }: Pick<ServerSystem, 'name' | 'needs'>): void {
  for (const [name, needed] of Object.entries(needs ?? {})) {
    const refuse = (why: string): never => {
      throw new UsageError(`${system} needs "${name}", which ${why}`);
    };
    if (taken.test(name)) refuse('is taken');
    if (!/^(?=.{1,100}$)[a-z0-9]+(?:[.-]+[a-z0-9]+)*$/.test(name))
      refuse('is no host name, such as redis or api.example.com');
    // Uncalled, it would be mistaken for the handler of a mocked external service.
    const [maker] = Object.entries({ redis, postgres }).find(([, make]) => make === needed) ?? [];
    if (maker !== undefined) refuse(`has to be called: ${maker}()`);
    if (name === 'localhost' && (typeof needed === 'function' || (isObject(needed) && needed['port'] === undefined)))
      refuse('has to be a server with a "port", such as postgres()');
    if (typeof needed === 'function') continue;
    if (!isObject(needed) || typeof needed['run'] !== 'function')
      refuse('is neither a server with "run" nor a function');
    if (needed.port === undefined && needed.ready === undefined) refuse('has neither "port" nor "ready"');
  }
}

/** The bundled fault that `written` probably misspells. */
function nearFault(written: string): string | undefined {
  const known = faultKinds.map(({ name }) => name);
  return known.includes(written) ? undefined : known.find((name) => name.length > 4 && distance(name, written) <= 2);
}
