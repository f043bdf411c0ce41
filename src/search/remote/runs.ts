/** `clew test --queue`: other machines execute the runs of a test, each on its own cluster. */

import { fork, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { copyFile, cp, mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { RunError, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { modulePath } from '../../core/package.ts';
import { isModulePath } from '../../runner/resolve/modules.ts';
import type { RunSummary } from '../../runner/store/execute-and-store.ts';
import type { RunObserver } from '../../runner/execute/run-events.ts';
import { clewCommand } from '../../core/shell.ts';
import { sumUp, type RunResult } from '../../runner/run-test.ts';
import { resolveOptions } from '../../runner/resolve/resolve-test.ts';
import type { TestOptions } from '../../runner/resolve/test-options.ts';
import { markLatest } from '../../runner/store/open-run.ts';
import { createRunDirectory, runFile } from '../../store/layout.ts';
import { extensionsOf, type ModuleRecords } from '../../store/plan.ts';
import { readPlan } from '../../store/read-plan.ts';
import type { TestRecord } from '../../store/run.ts';
import { writeJson, writePlan } from '../../store/write.ts';
import { clewCode } from '../../core/code.ts';
import { isInFolder } from '../../core/paths.ts';
import { sendModules, serviceOf, type moduleStore } from './code.ts';
import { projectAt } from './project.ts';
import { giveTasks, type Task } from './exchange.ts';
import type { Connection } from './queue.ts';
import { packRun, unpackRun } from './run-files.ts';
import type { RunEnd } from './run-process.ts';
import { buildPrograms } from '../../runner/build/programs.ts';

/** The queue of all test runs. A machine executes one at a time, because real clusters are sensitive to timing. */
export const runTasks = 'clew-runs';

export interface RunTask extends Task {
  /** Of one run. */
  readonly options: TestOptions;
}

export interface MadeRun extends Omit<Extract<RunEnd, { kind: 'ran' }>, 'kind' | 'directory'> {
  /** From `packRun`: only the verdict of a valid run, and all files of any other. */
  readonly files: string;
}

/** Like `runTest`. User modules must be below the working directory, so that they can be sent. */
export async function runTestElsewhere(
  connection: Connection,
  requested: TestOptions,
  observer: RunObserver,
  signal: AbortSignal,
): Promise<RunResult> {
  if (requested.cluster === 'kubernetes')
    throw new UsageError('--queue does not go with --cluster kubernetes: workers connect to no cluster of yours');
  if (requested.hosts !== undefined)
    throw new UsageError('--queue does not go with --hosts: workers connect to no hosts of yours');
  const options = await resolveOptions(requested);
  await buildPrograms(options, options.cluster.kind, requested.settings);
  const { plan, runs: total, storeDirectory } = options;
  const named = extensionsOf(plan);
  const names = [named.system, named.workload, ...named.faults].filter(isModulePath);
  const outside = names.find((name) => isAbsolute(name) || relative('.', name).startsWith('..'));
  if (outside !== undefined)
    throw new UsageError(`${outside} can't be sent to other machines: name it by a path below this directory`);
  const records = omitUndefined({ modules: plan.modules });

  const service = await serviceOf(plan.system, plan.settings);
  const answers = `clew-answers-${randomBytes(8).toString('hex')}`;
  const base = { code: await clewCode(), answers, modules: await sendModules(connection, names, service) };
  const problems = new Set<string>();
  const queues = { tasks: runTasks, answers };
  const giver = giveTasks<RunTask, MadeRun>(connection, queues, ({ machine, isLast, problem }) => {
    const text = `${machine} cannot do this run and leaves it to others: ${problem ?? ''}`;
    if (isLast || problem === null || problems.has(text)) return;
    problems.add(text);
    observer.onEvent({ kind: 'message', level: 'warning', text });
  });
  observer.onEvent({ kind: 'phase', phase: 'cluster', detail: `machines that work for ${String(connection.address)}` });
  signal.addEventListener('abort', () => giver.drop(() => true), { once: true });

  const { runs: _runs, failFast: _failFast, storeDirectory: _store, ...each } = requested;
  const summaries: RunSummary[] = [];
  const make = async (seed: number, number: number): Promise<void> => {
    const done = await giver.give({ ...base, options: { ...each, seed, runs: 1 } });
    if (done === null) return;
    const { files, broke, ...verdict } = done.message;
    const directory = await createRunDirectory({
      store: storeDirectory,
      system: options.system.name,
      seed,
      startedAt: new Date(),
    });
    await unpackRun(files, directory);
    await bringHome(directory, records);
    const isWhole = verdict.valid !== true;
    if (isWhole) await markLatest(storeDirectory, directory, observer);
    const problem = broke === null ? null : new RunError(`${broke} (on ${done.machine})`);
    summaries.push({ seed, directory, ...verdict, broke: problem, isVerdictOnly: !isWhole });
    observer.onEvent({ kind: 'done', number, total, valid: verdict.valid, reason: verdict.reason, directory });
    if (plan.failFast === true && verdict.valid === false) giver.drop(() => true);
  };
  try {
    await Promise.all(Array.from({ length: total }, (_, i) => make(plan.seed + i, i + 1)));
  } finally {
    await giver.close();
  }
  return sumUp(
    summaries.sort((a, b) => a.seed - b.seed),
    total,
    signal.aborted,
    options.accept,
  );
}

/** Rewrites the worker's paths of Clew and of modules in a run's records to the local ones. */
async function bringHome(directory: string, records: { readonly modules?: ModuleRecords }): Promise<void> {
  const test = JSON.parse(await readFile(runFile(directory, 'test'), 'utf8')) as TestRecord;
  const command = test.command.replace(/^.*? (?=test )/, `${clewCommand()} `);
  await writeJson(runFile(directory, 'test'), { ...test, command, ...records, plan: { ...test.plan, ...records } });
  const schedule = runFile(directory, 'schedule');
  if (existsSync(schedule)) await writePlan(directory, { ...(await readPlan(schedule)), ...records });
}

/** Copies the modules to their relative paths, and returns the working directory from which those resolve. */
async function layOut(directory: string, paths: ReadonlyMap<string, string>): Promise<string> {
  const all = [...paths].map(([name, path]) => ({ name, path, project: projectAt(path) }));
  const partsOf = (path: string): readonly string[] =>
    path.split(/[\\/]/).filter((part) => part !== '.' && part !== '');
  // A service has files above the folder that it was named from, such as its packages.
  const above = all.map(({ name, project }) =>
    project === null ? [] : partsOf(project.module).slice(0, -partsOf(name).length),
  );
  const cwd = join(directory, ...(above.find((parts) => parts.length > 0) ?? []));
  await mkdir(cwd, { recursive: true });
  for (const { name, path, project } of all) {
    const place = resolve(cwd, name);
    if (!isInFolder(place, directory)) throw new RunError(`${name} is outside its project directory`);
    if (project === null) {
      await mkdir(dirname(place), { recursive: true });
      await copyFile(path, place);
    } else
      await cp(project.root, resolve(place, ...partsOf(project.module).map(() => '..')), {
        recursive: true,
        verbatimSymlinks: true,
      });
  }
  return cwd;
}

/** Executes queued runs, each in its own process and directory. */
export function runMaker(modules: ReturnType<typeof moduleStore>) {
  const program = modulePath(import.meta.url, './run-process');
  const running = new Map<ChildProcess, Promise<unknown>>();
  return {
    async make({ options, modules: packed }: RunTask): Promise<MadeRun> {
      const directory = await mkdtemp(join(tmpdir(), 'clew-run-'));
      try {
        const cwd = await layOut(directory, await modules.pathsOf(packed));
        const child = fork(program, { cwd, stdio: 'ignore' });
        const exited = once(child, 'exit');
        running.set(child, exited);
        child.send({ ...options, storeDirectory: join(directory, 'store') });
        const [end] = (await Promise.race([once(child, 'message'), exited.then(() => [null])])) as [RunEnd | null];
        await exited;
        running.delete(child);
        if (end === null) throw new RunError('the process of the run ended early');
        if (end.kind === 'refused') throw end.isUnable ? new UsageError(end.message) : new RunError(end.message);
        const { kind: _kind, directory: made, ...verdict } = end;
        return { ...verdict, files: await packRun(made, verdict.valid !== true) };
      } finally {
        await rm(directory, { recursive: true, force: true });
      }
    },
    /** Ends what is running, and waits until its clusters are removed. */
    async end(): Promise<void> {
      for (const child of running.keys()) if (child.connected) child.disconnect();
      await Promise.all(running.values());
    },
  };
}
