/** Validates the definition of a server or service. Each error shows what to write. */

import { distance } from 'fastest-levenshtein';
import { spectrumModelNamed, spectrumNames } from '../../../checkers/spectrum/lattice.ts';
import { feedFlags } from '../../../systems/feed.ts';
import { failsOnNames, programsOf, sampleParts, type ServerSystem } from '../../../systems/server.ts';
import { postgres, redis } from '../../sim/servers/index.ts';
import { faultKinds, faultKindsOf, serviceFaults } from '../../../nemesis/index.ts';
import { attempt, nearestName, unknownName, UsageError } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';
import { checkOperations } from './definition-operations.ts';
import { checkRoles } from './definition-roles.ts';
import { claimNames } from '../../../systems/protocol.ts';
import { families } from '../../../systems/families.ts';
import { checkBadDisk } from './definition-bad-disk.ts';

interface Kind {
  readonly what: string;
  is(value: unknown): boolean;
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isWhole = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) > 0;
const listOf = (is: (value: unknown) => boolean) => (value: unknown) => Array.isArray(value) && value.every(is);

const text: Kind = { what: 'a text', is: isText };
const texts: Kind = { what: 'a list of texts', is: listOf(isText) };
const patterns: Kind = { what: 'a list of regular expressions', is: listOf((value) => value instanceof RegExp) };
const counterPatterns: Kind = {
  what: 'a list of regular expressions with a group named "term" or "commit"',
  is: listOf((value) => value instanceof RegExp && /\(\?<(?:term|commit)>/.test(value.source)),
};
const action: Kind = { what: 'a function', is: (value) => typeof value === 'function' };
const numbers: Kind = { what: 'a list of numbers', is: listOf(isWhole) };
const object: Kind = { what: 'an object', is: isObject };
// Numeric strings are accepted: untyped definitions have always been able to write '8080'.
const number: Kind = { what: 'a number', is: (value) => isNumeric(value) && Number(value) >= 0 };
const flag: Kind = { what: 'true or false', is: (value) => typeof value === 'boolean' };
const model: Kind = {
  what: 'the name of a model, a list of names, or a function',
  is: (value) => isText(value) || texts.is(value) || action.is(value),
};
const valueLists: Kind = {
  what: 'an object with a list of values for each setting',
  is: (value) => isObject(value) && Object.values(value).every((values) => Array.isArray(values) && values.length > 0),
};
const claims: Kind = {
  what: `a list out of ${claimNames.join(', ')}`,
  is: listOf((value) => claimNames.some((name) => name === value)),
};
const failsOn: Kind = {
  what: `a list out of ${failsOnNames.join(', ')}`,
  is: listOf((value) => failsOnNames.some((name) => name === value)),
};
const family: Kind = { what: `one of ${families.join(', ')}`, is: (value) => families.some((name) => name === value) };
const isFeedOption = ([name, value]: readonly [string, unknown]): boolean =>
  name === 'crowdSize' ? isWhole(value) : feedFlags.some((one) => one === name) && flag.is(value);
const feedOptions: Kind = {
  what: `an object with some of the flags ${feedFlags.join(', ')}, and the number crowdSize`,
  is: (value) => isObject(value) && Object.entries(value).every(isFeedOption),
};

const isNumeric = (value: unknown): boolean =>
  (typeof value === 'number' || (typeof value === 'string' && value.trim() !== '')) && Number.isFinite(Number(value));

/** What each field takes, and an example of it. */
const fields: { readonly [Name in keyof Required<ServerSystem>]: readonly [Kind, string] } = {
  name: [text, "'tickets'"],
  description: [text, "'gives out tickets'"],
  promise: [text, "'no ticket is given out twice'"],
  consistency: [model, "'eventual'"],
  family: [family, "'leaderless'"],
  dataTypes: [object, "{ set: 'add-wins' }"],
  mayLose: [flag, 'true'],
  paper: [text, "'the documentation, 2026'"],
  workloads: [texts, "['register']"],
  survives: [texts, "['kill', 'partition']"],
  excludedFaults: [texts, "['power']"],
  budget: [object, '{ … }'],
  maxClockSkewMs: [{ what: 'a positive whole number', is: isWhole }, '500'],
  claims: [claims, "['replicas-agree']"],
  sizes: [numbers, '[3]'],
  idiom: [object, '{ … }'],
  run: [action, "() => ({ command: ['node', 'server.ts'] })"],
  image: [text, "'redis:7'"],
  compose: [object, "{ file: 'compose.yml', nodes: ['web'] }"],
  roles: [object, '{ controller: { count: 3, hasClients: false }, broker: {} }'],
  upgrade: [object, "{ image: 'redis:8' }"],
  restarts: [{ what: 'true, false or a function', is: (value) => flag.is(value) || action.is(value) }, 'true'],
  crashesAtOnce: [
    { what: "a positive whole number or 'minority'", is: (value) => isWhole(value) || value === 'minority' },
    "'minority'",
  ],
  restartGroup: [action, 'async (nodes, { stop, start, run }) => { … }'],
  volume: [text, "'/data'"],
  logFiles: [texts, "['logs/*.log']"],
  forbiddenLogs: [patterns, '[/panic/]'],
  logStatus: [counterPatterns, '[/became leader at term (?<term>\\d+)/]'],
  damage: [object, "{ files: ['data/*.log'], mayRefuse: true }"],
  badDisk: [object, "{ survives: ['errors', 'hangs', 'corruption', 'loss'] }"],
  needs: [object, '{ redis: redis() }'],
  paths: [texts, "['/usr/lib/postgresql/*/bin']"],
  install: [text, "'apt-get install redis-server'"],
  versionCommand: [action, "() => ['redis-server', '--version']"],
  files: [action, "() => ({ 'my.conf': 'port 8080' })"],
  prepare: [action, "() => [{ command: ['initdb'] }]"],
  ready: [action, '({ host }) => fetch(`http://${host}:8080`)'],
  port: [number, '8080'],
  startsInOrder: [flag, 'true'],
  afterStart: [action, "() => [{ command: ['join'] }]"],
  join: [action, 'async (node, { at }) => { … }'],
  leave: [action, 'async (node, { at }) => { … }'],
  setup: [action, 'async (nodes) => { … }'],
  reset: [action, 'async (nodes) => { … }'],
  faultCommands: [object, "{ compact: { start: ({ host }) => ['compact', host] } }"],
  startsWithinS: [number, '60'],
  connectsWithinS: [number, '5'],
  answersWithinS: [number, '5'],
  recoversWithinS: [number, '10'],
  startsBeforeJoin: [flag, 'true'],
  everyNodeRecovers: [flag, 'true'],
  failsOn: [failsOn, "['unexpected-errors']"],
  everyCallReturns: [flag, 'true'],
  settlesWithinS: [number, '60'],
  memoryLimitMb: [{ what: 'a positive whole number', is: isWhole }, '1024'],
  recognizableValues: [flag, 'true'],
  outageS: [number, '90'],
  feed: [feedOptions, '{ coalesces: true }'],
  client: [action, '({ host }) => ({ read: (key) => … })'],
  status: [action, "async (node) => ({ role: 'leader' })"],
  time: [action, 'async (node) => Date.now()'],
  replicaDigest: [action, 'async (node) => checksum'],
  invariant: [action, 'async (node) => undefined'],
  availability: [action, '() => 0.99'],
  settingNames: [texts, "['reads']"],
  variations: [valueLists, '{ snapshotEvery: [1000, 10] }'],
  firstNode: [action, '() => 0'],
  isCarried: [flag, 'true'],
  promises: [object, '{ … }'],
};
const names = Object.keys(fields) as (keyof typeof fields)[];
const required = ['name', 'workloads', 'client'] as const;

/** These have always accepted any value, because it is only displayed or tested for truthiness, or was the user's own field. */
const anyDoes: readonly string[] = [
  'promise',
  'paper',
  'install',
  'versionCommand',
  'startsInOrder',
  'reset',
  'family',
  'dataTypes',
];

/** For these, null has always meant absent. */
const nullable: readonly Kind[] = [action, number];

const toText = (value: unknown): string =>
  typeof value === 'function' ? 'a function' : attempt(() => JSON.stringify(value), String(value));

const example = (name: keyof typeof fields): string => `write "${name}: ${fields[name][1]}"`;
const wrongType = (name: keyof typeof fields, value: unknown): string =>
  `"${name}" is ${toText(value)}, and has to be ${fields[name][0].what}: ${example(name)}`;

/** For a protocol. A wrong bound would leave its clocks true, or set them to no number. */
export function checkMaxClockSkew(module: string, { maxClockSkewMs }: { readonly maxClockSkewMs?: unknown }): void {
  if (maxClockSkewMs !== undefined && !isWhole(maxClockSkewMs))
    throw new UsageError(`the definition in ${module} is wrong: ${wrongType('maxClockSkewMs', maxClockSkewMs)}`);
}

/** Throws a UsageError that names the first mistake in the definition that `module` exports. */
export function checkDefinition(module: string, definition: Readonly<Record<string, unknown>>): void {
  const refuse = (why: string): never => {
    throw new UsageError(`the definition in ${module} is wrong: ${why}`);
  };
  const typo = names.flatMap((name) => {
    const written = definition[name] === undefined ? misspelt(name, definition) : undefined;
    return written === undefined ? [] : [{ name, written }];
  })[0];
  if (typo !== undefined) refuse(`unknown field "${typo.written}"; did you mean "${typo.name}"?`);
  if (typeof definition['promise'] === 'function')
    refuse(
      `"promise" is a class, which needs "operations": the operations that clients can call, with a method of the class for each`,
    );
  for (const name of names) {
    const value = definition[name];
    const [kind] = fields[name];
    if (value === undefined || (value === null && nullable.includes(kind))) {
      if (required.some((one) => one === name)) refuse(`"${name}" is missing: ${example(name)}`);
    } else if (!kind.is(value) && !anyDoes.includes(name)) refuse(wrongType(name, value));
  }
  const { consistency, compose, survives = [] } = definition;
  const fault = (survives as readonly string[]).find((one) => nearFault(one) !== undefined);
  if (fault !== undefined) refuse(`"survives": unknown fault "${fault}"; did you mean "${nearFault(fault) ?? ''}"?`);
  for (const name of [consistency].flat()) {
    if (typeof name === 'string' && spectrumModelNamed(name) === null)
      refuse(`"consistency": ${unknownName('model', name, spectrumNames).message}`);
  }
  const written = definition['family'];
  if (typeof written === 'string' && !family.is(written) && nearestName(written, families) !== undefined)
    refuse(unknownName('family', written, families).message);
  if (isObject(compose)) checkCompose(compose, (why) => refuse(`"compose" ${why}: ${example('compose')}`));
  if (isObject(definition['damage']) && !isDamage(definition['damage']))
    refuse(
      `"damage" takes "files" (patterns inside the node's directory), "nodes" (a number) and "mayRefuse": ${example('damage')}`,
    );
  const system = definition as unknown as ServerSystem;
  if (system.promises !== undefined) checkOperations(system.promises, refuse);
  checkRoles(system, refuse, (name, value) => (fields[name][0].is(value) ? null : wrongType(name, value)));
  const programs = started(system);
  if (!programs.every((program) => isObject(program) && Array.isArray(program['command'])))
    refuse(`"run" has to return the command that starts the server, as a list of strings: ${example('run')}`);
  const place = programs
    .map((program) => (isObject(program) ? program['cwd'] : undefined))
    .find((cwd) => cwd !== undefined && !isText(cwd));
  if (place !== undefined)
    refuse(`"cwd" of "run" is ${toText(place)}, and has to be the path of a folder: write "cwd: import.meta.dirname"`);
  checkNeeds(system);
  checkBadDisk(system, refuse);
  checkFaultCommands(system, refuse);
  checkExcludedFaults(system, refuse);
}

function checkCompose(
  { file, nodes, others = [] }: Readonly<Record<string, unknown>>,
  refuse: (why: string) => never,
): void {
  if (!isText(file) || !texts.is(nodes)) refuse('needs "file" (a text) and "nodes" (a list of texts)');
  if (!texts.is(others)) refuse('has "others" that are no list of texts');
  const twice = ([nodes, others].flat() as string[]).find((name, i, all) => all.indexOf(name) < i);
  if (twice !== undefined) refuse(`names the service ${twice} twice`);
}

function isDamage({ files, nodes = 1, mayRefuse = false, ...others }: Readonly<Record<string, unknown>>): boolean {
  const isInside = (pattern: unknown): boolean => typeof pattern === 'string' && !/^(?:\/|\.\.\/|$)/.test(pattern);
  const hasFiles = Array.isArray(files) && files.length > 0 && files.every(isInside);
  return hasFiles && isWhole(nodes) && flag.is(mayRefuse) && Object.keys(others).length === 0;
}

/** The programs that `run` returns. An error that it throws is ignored here, and reported when the nodes start. */
function started(system: ServerSystem): readonly unknown[] {
  return sampleParts(system).flatMap(({ runs, server }) =>
    [runs, runs.upgrade ?? {}].flatMap((version) => attempt<readonly unknown[]>(() => programsOf(version, server), [])),
  );
}

function checkFaultCommands(system: ServerSystem, refuse: (why: string) => never): void {
  const shapes: readonly unknown[] = ['one', 'minority', 'majority', 'all', 'leader'];
  for (const [name, commands] of Object.entries<unknown>(system.faultCommands ?? {})) {
    const wrong = (why: string): never => refuse(`"${name}" in "faultCommands" ${why}`);
    const bundled = faultKindsOf({ ...system, faultCommands: {} }).map((kind) => kind.name);
    if (!/^[a-z][\w-]*$/i.test(name)) wrong('needs a name of letters, digits and hyphens');
    if ([...bundled, 'all', 'none', 'each'].includes(name)) wrong('has the name of a bundled fault: choose another');
    const {
      request,
      start = request,
      stop = start,
      check = start,
      shapes: own = shapes,
    } = isObject(commands) ? commands : {};
    if (request !== undefined && request !== start) wrong('has both "start" and "request": keep one');
    if (!action.is(start) || !action.is(stop))
      wrong(`needs functions that return commands: write "start: ({ host }) => ['ping', host]"`);
    if (!action.is(check)) wrong(`has a "check" that is no function: write "check: (output) => undefined"`);
    if (!Array.isArray(own) || own.length === 0 || !own.every((shape) => shapes.includes(shape)))
      wrong(`has "shapes" that are not a list of ${shapes.join(', ')}`);
  }
}

function checkExcludedFaults(system: ServerSystem, refuse: (why: string) => never): void {
  if (system.excludedFaults === undefined) return;
  const known = [...faultKindsOf(system), ...serviceFaults([])].map(({ name }) => name);
  const unknown = system.excludedFaults.find((name) => !known.includes(name));
  if (unknown !== undefined) refuse(`"excludedFaults": ${unknownName('fault', unknown, known).message}`);
}

/** Host names reserved for nodes and clients. */
const taken = /^(?:n\d+|clients)$/;

/** Validates `needs`, whose keys are host names. Throws a UsageError for an unusable entry. */
function checkNeeds({ name: system, needs = {} }: Pick<ServerSystem, 'name' | 'needs'>): void {
  for (const [name, needed] of Object.entries(needs)) {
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

/**
 * Finds a likely misspelling of the missing field `name`: one or two letters differ, and the value has the right type.
 * Other unknown fields belong to the user.
 */
function misspelt(name: keyof typeof fields, definition: Readonly<Record<string, unknown>>): string | undefined {
  return Object.keys(definition).find(
    (written) =>
      !(written in fields) &&
      fields[name][0].is(definition[written]) &&
      distance(written.toLowerCase(), name.toLowerCase()) <= (name.length > 5 ? 2 : 1),
  );
}
