/** From the plan of a failed run to what a script can do to real processes. */

import { dirname, resolve } from 'node:path';
import type { FaultRecord } from '../../nemesis/troubles.ts';
import { programsOf, serverNodes, type Runs, type ServerSystem } from '../../systems/server.ts';
import { modulePath } from '../core/package.ts';
import type { ListedCourse, RunPlan } from '../store/plan.ts';
import type { HostConfig } from './adapters.ts';
import { witness } from './calls.ts';
import type { Play, ScriptStep } from './script.ts';

/** Its message says why real processes can't be made to do what the simulator did. */
export class CannotForce extends Error {
  override readonly name = 'CannotForce';
}

/** Faults begin and end with these steps. One that does nothing to nodes and Redis has none. */
function stepsOf(fault: FaultRecord, servers: readonly string[]): readonly (readonly [string, string, ...string[]])[] {
  const edges = 'edges' in fault ? fault.edges : 'clogged' in fault ? fault.clogged : null;
  if (edges !== null)
    return edges
      .filter(([from, to]) => servers.includes(from) !== servers.includes(to))
      .map(([from, to]) => ['cut', 'join', from, to]);
  // Redis syncs each write here, and the libraries of these promises keep nothing on disk: a power cut is a kill.
  if (fault.kind === 'kill' || fault.kind === 'power')
    return [['kill', servers.includes(fault.node) ? 'startRedis' : 'startNode', fault.node]];
  if (fault.kind === 'pause' && !('perEventMs' in fault)) return [['pause', 'resume', fault.node]];
  const what = fault.kind === 'pause' ? 'a slow process' : `the fault "${fault.kind}"`;
  throw new CannotForce(
    `the failure takes ${what}, and a script can only kill and pause processes, and cut them off from Redis`,
  );
}

/** What the nodes are started with; throws where the system is none of the promises of libraries. */
export function libraryOf(system: ServerSystem | null, { settings }: Pick<RunPlan, 'settings'>) {
  const [node] = serverNodes([{ name: 'n1', host: '127.0.0.1', directory: '/' }], settings);
  const programs = (runs: Runs) => (node === undefined ? [] : programsOf(runs, node));
  const [first, ...more] = system === null ? [] : programs(system);
  if (system === null || first?.command[1] !== modulePath(import.meta.url, './host'))
    throw new CannotForce(
      'scripts are written for the promises of libraries, such as eachJobRuns and oneHolder, and this system is none',
    );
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
 * `definition`: the path of the system's module. Each fault lasts `longerMs` longer than in the plan: shrinking leaves it just long enough
 * for the simulator. The adapter is an absolute path.
 */
export function playOf(
  library: ReturnType<typeof libraryOf>,
  definition: string,
  { nodes, course }: { readonly nodes: readonly string[]; readonly course: ListedCourse },
  longerMs: number,
): Play {
  const { operations, faults, healMs } = course;
  const calls = operations.map(({ atMs, f, thread, node }): ScriptStep => ({
    atMs,
    does: f,
    given: [node ?? nodes[thread % nodes.length] ?? ''],
  }));
  const unknown = calls.find(({ does }) => !/^\w+$/.test(does));
  if (unknown !== undefined) throw new CannotForce(`there is no operation ${JSON.stringify(unknown.does)}`);
  const troubles = faults.flatMap((fault) => {
    const untilMs = fault.untilMs ?? healMs.find((atMs) => atMs >= fault.atMs);
    return stepsOf(fault, library.servers).flatMap(([begin, end, ...given]) => [
      { atMs: fault.atMs, does: begin, given },
      ...(untilMs === undefined ? [] : [{ atMs: untilMs + longerMs, does: end, given }]),
    ]);
  });
  const steps = [...troubles, ...calls].toSorted((a, b) => a.atMs - b.atMs);
  return { ...library, adapter: resolve(dirname(definition), library.module), nodes, steps };
}
