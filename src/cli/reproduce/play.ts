/** Translates the plan of a failed run into steps that a script can apply to real processes. */

import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { FaultRecord } from '../../../nemesis/target/troubles.ts';
import { programsOf, serverNodes, type Runs, type ServerSystem } from '../../../systems/server.ts';
import { modulePath } from '../../core/package.ts';
import { checkOf } from '../../runner/failures.ts';
import type { ListedCourse, RunPlan } from '../../store/plan.ts';
import type { HostConfig } from '../../workloads/libraries/adapters.ts';
import { witness } from '../../workloads/libraries/calls.ts';
import { givenOnce } from '../../workloads/libraries/promises.ts';
import { ofAllNodes, type Play, type ScriptStep, type Shown } from './script.ts';

/** The message says why real processes can't be forced to do what the simulator did. */
export class CannotForce extends Error {
  override readonly name = 'CannotForce';
}

/** One temporary fault: the script functions that begin and end it, and the process or link that it affects. */
type ScriptFault = readonly [begin: string, end: string, subject: string];

/** Translates a fault. One that affects neither a node nor Redis yields nothing. */
function scriptFaultsOf(fault: FaultRecord, servers: readonly string[]): readonly ScriptFault[] {
  const edges = 'edges' in fault ? fault.edges : 'clogged' in fault ? fault.clogged : null;
  // TCP sends nothing without acknowledgements, so a cut in one direction stops both.
  if (edges !== null)
    return edges
      .filter(([from, to]) => servers.includes(from) !== servers.includes(to))
      .map(([from, to]) => ['cut', 'join', servers.includes(to) ? `${from} to ${to}` : `${to} to ${from}`]);
  // Redis syncs every write here, and these libraries keep nothing on disk, so a power cut equals a kill.
  if (fault.kind === 'kill' || fault.kind === 'power')
    return [['kill', servers.includes(fault.node) ? 'startRedis' : 'startNode', fault.node]];
  if (fault.kind === 'pause' && !('perEventMs' in fault)) return [['pause', 'resume', fault.node]];
  const what = fault.kind === 'pause' ? 'a slow process' : `the fault "${fault.kind}"`;
  throw new CannotForce(
    `the shrunk run has ${what}, and a script can only kill and pause processes, and cut them off from Redis`,
  );
}

/** The configuration of the library's nodes. Throws if the system is not one of the library tests. */
export function libraryOf(system: ServerSystem | null, { settings }: Pick<RunPlan, 'settings'>) {
  const [node] = serverNodes([{ name: 'n1', host: '127.0.0.1', directory: '/' }], settings);
  const programs = (runs: Runs) => (node === undefined ? [] : programsOf(runs, node));
  const [first, ...more] = system === null ? [] : programs(system);
  if (system === null || first?.command[1] !== modulePath(import.meta.url, '../../workloads/libraries/host'))
    throw new CannotForce('scripts can only be written for library tests, such as eachJobRuns and oneHolder');
  const { kind, ...config } = JSON.parse(first.command[2] ?? '') as HostConfig;
  if (kind === 'file') throw new CannotForce("a script can't stop a disk between two writes");
  if (more.length > 0) throw new CannotForce("a script can't order what several processes do to one disk");
  const needed = Object.entries(system.needs ?? {}).filter(([name]) => name !== witness.host);
  const other = needed.find(
    ([, server]) => typeof server === 'function' || programs(server)[0]?.command[0] !== 'redis-server',
  );
  if (other !== undefined) throw new CannotForce(`a script can start Redis, and not "${other[0]}"`);
  return { ...config, kind, servers: needed.map(([name]) => name) };
}

/**
 * Merges overlapping faults on one process or link. Links that are cut or restored at the same time become one step.
 */
function faultSteps(
  { faults, healMs }: ListedCourse,
  servers: readonly string[],
  longerMs: number,
): readonly ScriptStep[] {
  const spans: { readonly wrong: ScriptFault; readonly fromMs: number; untilMs: number }[] = [];
  for (const fault of faults.toSorted((a, b) => a.atMs - b.atMs)) {
    const untilMs = (fault.untilMs ?? healMs.find((atMs) => atMs >= fault.atMs) ?? Infinity) + longerMs;
    for (const wrong of scriptFaultsOf(fault, servers)) {
      const open = spans.find((span) => isDeepStrictEqual(span.wrong, wrong) && span.untilMs >= fault.atMs);
      if (open === undefined) spans.push({ wrong, fromMs: fault.atMs, untilMs });
      else open.untilMs = Math.max(open.untilMs, untilMs);
    }
  }
  const steps = spans.flatMap(({ wrong: [begin, end, subject], fromMs, untilMs }) => [
    { atMs: fromMs, does: begin, subject },
    ...(untilMs === Infinity ? [] : [{ atMs: untilMs, does: end, subject }]),
  ]);
  const together = Map.groupBy(steps, ({ atMs, does }, i) => (['cut', 'join'].includes(does) ? `${does} ${atMs}` : i));
  return [...together.values()].flatMap((same) =>
    same.slice(0, 1).map(({ atMs, does }) => ({ atMs, does, given: same.map(({ subject }) => subject) })),
  );
}

/** Removes the faults that a script can't inject, and returns the reason for the first of them. */
export function forcible(course: ListedCourse): { readonly course: ListedCourse; readonly lacks: CannotForce | null } {
  const refusals = course.faults.map((fault) => {
    try {
      scriptFaultsOf(fault, []);
      return null;
    } catch (thrown) {
      if (thrown instanceof CannotForce) return thrown;
      throw thrown;
    }
  });
  const faults = course.faults.filter((_, i) => refusals[i] === null);
  return { course: { ...course, faults }, lacks: refusals.find((refusal) => refusal !== null) ?? null };
}

/** What the script must detect for a failure class. Throws for classes that it can't detect. */
export function shownFor(failure: string): Shown {
  const check = checkOf(failure);
  if (check === 'crashes') return 'crash';
  if (check === 'statements') return failure.endsWith(givenOnce) ? 'fresh holders' : 'promise';
  throw new CannotForce(`a script can show a crash or a violated guarantee, and this is "${failure}"`);
}

/**
 * `definition`: the path of the system's module. Each fault lasts `longerMs` longer than in the plan: shrinking leaves it just long enough
 * for the simulator. The adapter is an absolute path.
 */
export function playOf(
  library: ReturnType<typeof libraryOf>,
  definition: string,
  { nodes, course, shows }: Pick<Play, 'nodes' | 'shows'> & { readonly course: ListedCourse },
  longerMs: number,
): Play {
  const calls = course.operations.map(({ atMs, f, thread, node }): ScriptStep => ({
    atMs,
    does: f,
    given: ofAllNodes.has(f) ? [] : [node ?? nodes[thread % nodes.length] ?? ''],
  }));
  const unknown = calls.find(({ does }) => !/^\w+$/.test(does));
  if (unknown !== undefined) throw new CannotForce(`there is no operation ${JSON.stringify(unknown.does)}`);
  const steps = [...faultSteps(course, library.servers, longerMs), ...calls].toSorted((a, b) => a.atMs - b.atMs);
  return { ...library, adapter: resolve(dirname(definition), library.module), nodes, steps, shows };
}
