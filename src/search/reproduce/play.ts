/** Translates the plan of a failed run into steps that a script can apply to real processes. */

import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { programsOf, serverNodes, type Runs, type ServerSystem } from '../../definitions/server.ts';
import { modulePath } from '../../core/package.ts';
import { checkOf } from '../../store/failures.ts';
import type { ListedSchedule, RunPlan } from '../../store/plan.ts';
import type { HostConfig } from '../../workloads/libraries/adapters.ts';
import { witness } from '../../workloads/libraries/calls.ts';
import { givenOnce } from '../../workloads/libraries/promises.ts';
import { ofAllNodes, type Play, type ScriptStep, type Shown } from './script.ts';

/** The message says why real processes can't be forced to do what the simulator did. */
export class CannotForce extends Error {
  override readonly name = 'CannotForce';
}

/** One temporary fault. */
interface ScriptFault {
  /** The functions of the script that begin and end it. */
  readonly begin: string;
  readonly end: string;
  /** The process or link that it affects. */
  readonly target: string;
}

interface FaultPeriod {
  readonly fault: ScriptFault;
  readonly fromMs: number;
  untilMs: number;
}

/** Translates a fault. One that affects neither a node nor Redis yields nothing. */
function scriptFaultsOf(fault: FaultRecord, servers: readonly string[]): readonly ScriptFault[] {
  const edges = 'edges' in fault ? fault.edges : 'clogged' in fault ? fault.clogged : null;
  // TCP sends nothing without acknowledgements, so a cut in one direction stops both.
  if (edges !== null)
    return edges
      .filter(([from, to]) => servers.includes(from) !== servers.includes(to))
      .map(([from, to]) => (servers.includes(to) ? `${from} to ${to}` : `${to} to ${from}`))
      .map((link) => ({ begin: 'cut', end: 'join', target: link }));
  // Redis syncs every write here, and these libraries keep nothing on disk, so a power cut equals a kill.
  if (fault.kind === 'kill' || fault.kind === 'power')
    return [{ begin: 'kill', end: servers.includes(fault.node) ? 'startRedis' : 'startNode', target: fault.node }];
  if (fault.kind === 'pause' && !('perEventMs' in fault))
    return [{ begin: 'pause', end: 'resume', target: fault.node }];
  const what = fault.kind === 'pause' ? 'a slow process' : `the fault "${fault.kind}"`;
  const advice = fault.kind === 'hold' ? '; to find a failure without it, repeat the campaign with --trials none' : '';
  throw new CannotForce(
    `the shrunk run has ${what}, and a script can only kill and pause processes, and cut them off from Redis${advice}`,
  );
}

/** The configuration of a library's nodes. */
interface Library extends Omit<HostConfig, 'kind'>, Pick<Play, 'kind' | 'servers'> {}

/** Throws if the system is not one of the library tests. */
export function libraryOf(system: ServerSystem | null, { settings }: Pick<RunPlan, 'settings'>): Library {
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

/** Overlapping faults on one process or link become one period. */
function faultPeriods(
  { faults, healMs }: ListedSchedule,
  servers: readonly string[],
  longerMs: number,
): readonly FaultPeriod[] {
  const periods: FaultPeriod[] = [];
  for (const record of faults.toSorted((a, b) => a.atMs - b.atMs)) {
    const fromMs = record.atMs;
    const untilMs = (record.untilMs ?? healMs.find((atMs) => atMs >= fromMs) ?? Infinity) + longerMs;
    for (const fault of scriptFaultsOf(record, servers)) {
      const current = periods.find((period) => isDeepStrictEqual(period.fault, fault) && period.untilMs >= fromMs);
      if (current === undefined) periods.push({ fault, fromMs, untilMs });
      else current.untilMs = Math.max(current.untilMs, untilMs);
    }
  }
  return periods;
}

/** Links that are cut or restored at the same time share one step. */
function faultSteps(periods: readonly FaultPeriod[]): readonly ScriptStep[] {
  const steps: { readonly atMs: number; readonly f: string; readonly args: string[] }[] = [];
  const addStep = (atMs: number, f: string, target: string): void => {
    const isOfLinks = f === 'cut' || f === 'join';
    const shared = isOfLinks ? steps.find((step) => step.atMs === atMs && step.f === f) : undefined;
    if (shared === undefined) steps.push({ atMs, f, args: [target] });
    else shared.args.push(target);
  };
  for (const { fault, fromMs, untilMs } of periods) {
    addStep(fromMs, fault.begin, fault.target);
    if (untilMs < Infinity) addStep(untilMs, fault.end, fault.target);
  }
  return steps;
}

/** Removes the faults that a script can't inject, and returns the reason for the first of them. */
export function withoutUnsupportedFaults(schedule: ListedSchedule): {
  readonly course: ListedSchedule;
  readonly refusal: CannotForce | null;
} {
  const refusals = schedule.faults.map((fault) => {
    try {
      scriptFaultsOf(fault, []);
      return null;
    } catch (thrown) {
      if (thrown instanceof CannotForce) return thrown;
      throw thrown;
    }
  });
  const faults = schedule.faults.filter((_, i) => refusals[i] === null);
  return { course: { ...schedule, faults }, refusal: refusals.find((refusal) => refusal !== null) ?? null };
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
  library: Library,
  definition: string,
  { nodes, course, shows }: Pick<Play, 'nodes' | 'shows'> & { readonly course: ListedSchedule },
  longerMs: number,
): Play {
  const calls = course.operations.map(({ atMs, f, thread, node }): ScriptStep => ({
    atMs,
    f,
    args: ofAllNodes.has(f) ? [] : [node ?? nodes[thread % nodes.length] ?? ''],
  }));
  const unknown = calls.find(({ f }) => !/^\w+$/.test(f));
  if (unknown !== undefined) throw new CannotForce(`there is no operation ${JSON.stringify(unknown.f)}`);
  const faults = faultSteps(faultPeriods(course, library.servers, longerMs));
  const steps = [...faults, ...calls].toSorted((a, b) => a.atMs - b.atMs);
  return { ...library, adapter: resolve(dirname(definition), library.module), nodes, steps, shows };
}
