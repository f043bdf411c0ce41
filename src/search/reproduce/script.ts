/**
 * Generates a script that replays a failure on real processes, and needs only Node.js, `redis-server` and the library.
 * The library's maintainer has to read it, so it includes only the code that its steps use. That code is in the folder
 * `parts`. This file chooses among the parts, and writes the script's constants and steps.
 */

import type { HostConfig, PromiseKind } from '../../workloads/libraries/adapters.ts';
import { freshShare, rivalsFor } from '../../workloads/libraries/claims.ts';
import { link, readPart } from './link.ts';
import type * as supplied from './parts/supplied.ts';

/** One timed step: a function of the script, and its arguments. */
export interface ScriptStep {
  readonly atMs: number;
  readonly f: string;
  readonly args: readonly string[];
}

/**
 * What the script detects: a crashed node, two lock holders within their first lease, or any other violation of the
 * guarantee.
 */
export type Shown = 'crash' | 'fresh holders' | 'promise';

export interface Play extends Pick<HostConfig, 'settings' | 'leaseMs' | 'toldWithinMs' | 'withinS'> {
  readonly kind: ScriptedKind;
  readonly shows: Shown;
  /** The adapter, as the script imports it. */
  readonly adapter: string;
  readonly nodes: readonly string[];
  /** The names of the Redis servers. */
  readonly servers: readonly string[];
  readonly steps: readonly ScriptStep[];
}

export type ScriptedKind = Exclude<PromiseKind, 'file'>;

/** These operations go to all nodes. */
export const ofAllNodes: ReadonlySet<string> = new Set(['holdAtOnce', 'setAtOnce', 'setInTurns']);

/** How a script says that a node has crashed: see `parts/nodes-forked.ts` and `parts/nodes-in-process.ts`. */
export const endedText = 'ended by itself';

/** How a script begins, in all releases. */
export const scriptHeading = '// Plays a failure, and says "broken" or "holds".';

export function scriptOf(play: Play): string {
  const { imports, body } = link([constantsOf(play), ...partsOf(play).map(readPart)], mainOf(play));
  const programs = play.servers.length > 0 ? 'Node.js, redis-server' : 'Node.js';
  return [
    `${scriptHeading} It needs ${programs} and the adapter that it imports.`,
    ...imports,
    `import { start } from ${literal(play.adapter)};`,
    '',
    body,
    '',
  ].join('\n');
}

/** How many steps call one of these functions. */
const countSteps = ({ steps }: Play, ...functions: readonly string[]): number =>
  steps.filter(({ f }) => functions.includes(f)).length;

/** Whether a step applies this fault to one of the targets. */
const hits = ({ steps }: Play, fault: string, targets: readonly string[]): boolean =>
  steps.some(({ f, args }) => f === fault && targets.includes(args[0] ?? ''));

/** Nodes run in the script's process, unless one has to be killed or paused. */
const isForked = (play: Play): boolean => hits(play, 'kill', play.nodes) || hits(play, 'pause', play.nodes);

const guaranteeParts: Readonly<Record<ScriptedKind, readonly string[]>> = {
  jobs: ['delivery', 'jobs'],
  messages: ['delivery', 'messages'],
  lock: ['lock'],
  caches: ['caches'],
  invalidation: ['invalidation'],
};

/**
 * The order matters. A forked node executes the script only as far as `nodes-forked`. At its exit the script has to kill
 * its `processes` before `nodes` removes their folders.
 */
function partsOf(play: Play): readonly string[] {
  const hasProcesses = isForked(play) || play.servers.length > 0;
  return [
    'common',
    ...guaranteeParts[play.kind],
    isForked(play) ? 'nodes-forked' : 'nodes-in-process',
    ...(hasProcesses ? ['processes'] : []),
    'nodes',
    ...serverParts(play),
  ];
}

function serverParts(play: Play): readonly string[] {
  if (play.servers.length === 0) return ['needs-none'];
  return ['redis', countSteps(play, 'cut') > 0 ? 'needs-proxied' : 'needs-direct'];
}

type Constants = Omit<typeof supplied, 'startLibrary' | 'startNode' | 'call' | 'report' | 'needsOf'>;

/** Defines the constants that `parts/supplied.ts` declares. */
function constantsOf(play: Play): string {
  const { nodes, servers, settings, withinS, leaseMs, toldWithinMs, shows } = play;
  const isFresh = shows === 'fresh holders';
  const constants: Constants = {
    names: nodes,
    settings,
    // A Redis that is killed must not lose what it has acknowledged.
    redisArguments: hits(play, 'kill', servers) ? ['--appendonly', 'yes', '--appendfsync', 'always'] : [],
    withinS,
    leaseMs,
    rivals: rivalsFor(servers),
    countsForMs: isFresh ? freshShare * leaseMs : Infinity,
    overlapLimitMs: isFresh ? 100 : toldWithinMs,
    whyWrong: isFresh ? 'no lease had ended' : 'neither was told',
  };
  return Object.entries(constants)
    .map(([name, value]) => `const ${name} = ${literal(value)};`)
    .join('\n');
}

/** Long enough for a client to notice a broken connection, and to connect again. */
const crashesWithinS = 15;

/** The end of the script: it starts the servers and nodes, takes the steps, and prints the verdict. */
function mainOf(play: Play): string {
  const start = [...play.servers.map((server) => `await startRedis(${literal(server)});`), 'await startNodes();'];
  const steps = stepLines(play.steps);
  if (play.shows !== 'crash') return [...start, ...steps, 'end(await findViolation());'].join('\n');

  // The exit of a forked node is always noticed.
  if (!isForked(play)) start.push('watchForCrashes();');
  const faultsBegun = countSteps(play, 'cut', 'pause', 'kill');
  const faultsEnded = countSteps(play, 'join', 'resume', 'startRedis', 'startNode');
  const waitS = faultsEnded >= faultsBegun ? crashesWithinS : play.withinS;
  return [...start, ...steps, `await sleep(${1000 * waitS});`, 'end(null);'].join('\n');
}

/** This many repetitions of a step become a loop. */
const loopsFrom = 2;

/** A line for each step, with the time since the one before. */
function stepLines(steps: readonly ScriptStep[]): readonly string[] {
  const rows: { readonly call: string; readonly gapsMs: number[] }[] = [];
  for (const [i, { atMs, f, args }] of steps.entries()) {
    // A process must have exited before it restarts. All other steps run concurrently with the following ones.
    const call = `${f === 'kill' ? 'await ' : ''}${f}(${args.map(literal).join(', ')});`;
    if (rows.at(-1)?.call !== call) rows.push({ call, gapsMs: [] });
    rows.at(-1)?.gapsMs.push(atMs - (steps[i - 1]?.atMs ?? 0));
  }
  return rows.flatMap(({ call, gapsMs }) => {
    const line = (ms: number): string => (ms < 0.5 ? call : `await sleep(${Math.round(ms)}); ${call}`);
    const [first = 0, ...again] = gapsMs;
    if (again.length < loopsFrom) return gapsMs.map(line);
    const meanMs = again.reduce((sum, ms) => sum + ms, 0) / again.length;
    return [line(first), `for (let i = 0; i < ${again.length}; i++) { ${line(meanMs)} }`];
  });
}

/** A value as JavaScript. */
function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (typeof value === 'string' && /^[\w ./-]*$/.test(value)) return `'${value}'`;
  // JSON has no Infinity.
  return typeof value === 'number' ? String(value) : JSON.stringify(value);
}
