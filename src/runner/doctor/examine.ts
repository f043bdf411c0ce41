/**
 * Checks a definition step by step, on several clusters in turn. The first has no faults, and gives the history for the
 * controls. The second stands for the first with wiped disks, which works on every platform, and then all its nodes crash
 * at once. The third loses a node of each role. A definition with a second version gets one more, which is upgraded.
 */

import { withoutCheck } from '../plan/rules.ts';
import { randomUUID } from 'node:crypto';
import { isModelFree } from '../../definitions/operations/promises.ts';
import { definitionAt, roleOf } from '../../definitions/roles.ts';
import { sampleParts, type ServerSystem } from '../../definitions/server.ts';
import { missingProgram } from '../../cluster/servers/programs.ts';
import { StartFailed, type StartStep } from '../../cluster/servers/start-problem.ts';
import { attempt, messageOf, RunError, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { createRun } from '../execute/create-run.ts';
import { loadAnySystem } from '../resolve/extensions.ts';
import type { RunHooks } from '../execute/run-events.ts';
import { prepareTest } from '../run-test.ts';
import { capabilitiesOn, clusterOf, disksFor } from '../build/create-cluster.ts';
import { reportFailedStart, describeMachines, startCluster } from '../execute/start-cluster.ts';
import type { TestOptions } from '../resolve/test-options.ts';
import type { PlannedRun } from '../plan/test-plan.ts';
import { checkErrors, checkMethods } from './clients.ts';
import { checkHistory, droppedWrite, recordBaseline, staleRead, wipedDisks, type Baseline } from './controls.ts';
import { checkGroup } from './failovers.ts';
import { checkAgreement, checkFunctions, checkStatus, watchDigests } from './observers.ts';
import { canReadAgain, Session } from './session.ts';
import {
  failed,
  isOrdered,
  passed,
  seconds,
  selectionOf,
  skipped,
  type Fix,
  type Selection,
  type Step,
  type StepName,
} from './steps.ts';
import { neverChecked } from '../../../checkers/checks.ts';
import { unusedDeclarations } from '../resolve/declarations.ts';
import { canUpgrade } from '../../../nemesis/faults/upgrade.ts';
import { checkPods, stepOfMissingRights } from './kubernetes.ts';
import { AgentFailed } from '../../cluster/cluster.ts';
import { checkFullOutage } from './full-outage.ts';
import type { FaultKind } from '../../../nemesis/fault.ts';
import { power } from '../../../nemesis/faults/power.ts';
import { adviceOnExit, type CrashKind } from '../check/field-advice.ts';
import { checkDurability, survivesOutage, whyNoDurability } from './durability.ts';
import { checkStartOrder } from './start-order.ts';
import { checkUpgrade } from './upgrade.ts';

export interface DoctorHooks extends Pick<RunHooks, 'observer' | 'onEvent'> {
  readonly onStep: (step: Step) => void;
  readonly signal: AbortSignal;
}

interface Examination extends PlannedRun {
  readonly system: ServerSystem;
  readonly hooks: DoctorHooks;
  readonly wants: Selection;
  /** Returns false if one of the steps has failed. */
  readonly report: (...steps: readonly Step[]) => boolean;
}

type OnCluster = <Result>(
  name: StepName,
  work: (session: Session) => Promise<Result>,
  faults?: readonly FaultKind[],
) => Promise<Result | null>;

const controls = ['dropped-write', 'stale-read', 'wiped-disks'] as const;

/**
 * Reports each step as it ends, and removes its clusters whatever happens. Rejects with a UsageError for wrong options, and
 * with the signal's reason after an abort. A step that only prepares one that the caller `wants` is reported if it fails.
 */
export async function examine(options: TestOptions, hooks: DoctorHooks, wants = selectionOf()): Promise<void> {
  const report: Examination['report'] = (...steps) => {
    hooks.signal.throwIfAborted();
    for (const step of steps)
      if (step.status === 'failed' || !isOrdered(step.name) || wants(step.name)) hooks.onStep(step);
    return steps.every(({ status }) => status !== 'failed');
  };
  const loaded = await loadAnySystem(options.system).catch((thrown: unknown) => {
    if (!(thrown instanceof UsageError)) throw thrown;
    report({ name: 'definition', status: 'failed', detail: thrown.message });
    return null;
  });
  if (loaded === null) return;
  const { system } = loaded;
  if (system.systemKind === 'protocol' || isModelFree(system.promises)) {
    const reason =
      system.systemKind === 'protocol'
        ? 'a protocol has no commands or clients of its own to check, and its controls are its mutants'
        : 'a service without a "promise" class is judged only by comparing trials';
    const next = `${reason}: run "${clewCommand()} fuzz ${quote(options.system)}"`;
    report(passed('definition', `${system.name} loads`), skipped('start', next));
    return;
  }
  const prepared = await prepareTest({ ...options, faults: ['none'] }).catch((thrown: unknown) => {
    const step = stepOfMissingRights(thrown);
    if (step === null) throw thrown;
    report(step);
    return null;
  });
  if (prepared === null) return;
  const planned = prepared.next(0);
  const { plan, underTest } = planned;
  report(
    passed(
      'definition',
      `${system.name}, workload ${underTest.workload.name}, cluster ${plan.cluster ?? 'sim'}, seed ${plan.seed}`,
    ),
  );
  if (underTest.pods !== undefined) report(...checkPods(underTest.pods));
  const unused = unusedDeclarations({
    system,
    command: 'doctor',
    cluster: plan.cluster ?? 'sim',
    hasDefaultFaults: true,
  });
  for (const [reason, fields] of Map.groupBy(neverChecked(unused), (field) => field.reason))
    report(skipped('fields', `${fields.map(({ name }) => name).join(', ')}: ${reason}`));
  const examination = { ...planned, system, hooks, report, wants };
  if (underTest.workload.name === testsWorkload) {
    await onCluster(examination, 'start', async (session) => {
      const reason = "the project's test commands make and judge their own calls";
      report(...(['methods', ...controls] as const).map((name) => skipped(name, reason)));
      await withFaults(examination, session);
    });
    return;
  }
  await withClients(examination);
}

async function withClients(examination: Examination): Promise<void> {
  const { underTest, system, report, wants } = examination;
  const baseline = wants('start', 'wiped-disks')
    ? await onCluster(examination, 'start', (session) => withoutFaults(examination, session))
    : undefined;
  if (baseline === null) return;
  if (baseline !== undefined) report(droppedWrite(baseline), staleRead(baseline));
  if (underTest.pods !== undefined) {
    const withFault = ['errors', 'wiped-disks', 'durability', 'kill'] as const;
    report(...withFault.map((name) => skipped(name, 'doctor injects no fault into pods')));
    return;
  }
  // The control comes first on the next cluster: any other step would overwrite data that has outlived the first.
  let unwiped = wants('wiped-disks') ? baseline : undefined;
  const onNext: OnCluster = (name, work, faults) => {
    const earlier = unwiped;
    unwiped = undefined;
    if (earlier === undefined) return onCluster(examination, name, work, faults);
    const both = async (session: Session) => (report(await wipedDisks(earlier, session)) ? work(session) : null);
    return onCluster(examination, 'wiped-disks', both, faults);
  };
  const readsAgain = whyNoDurability(system, examination) === null;
  const sharesCluster = wants('durability') && (!readsAgain || canReadAgain(underTest.workload));
  if (unwiped !== undefined && !sharesCluster && (await onNext('wiped-disks', () => Promise.resolve())) === null)
    return;
  const lostAt = wants('durability') ? await withOutages(examination, onNext) : 'none';
  if (lostAt === null) return;
  // A node without its data need not recover.
  if (lostAt === 'kill')
    report(skipped('kill', 'the data does not survive a kill; "--from kill" goes on all the same'));
  else if (wants('kill', 'start-order')) await onNext('kill', (session) => withFaults(examination, session));
  if (canUpgrade(system) && wants('upgrade', 'rollback'))
    await onCluster(examination, 'upgrade', async (session) => {
      for await (const step of checkUpgrade(session)) if (!report(step) || !wants('rollback')) break;
    });
}

/** Null if later steps would only repeat a failure, or if none is wanted. */
async function withoutFaults({ report, underTest, wants }: Examination, session: Session): Promise<Baseline | null> {
  if (wants('status')) report(...(await checkStatus(session)));
  if (!wants('methods', 'rollback')) return null;
  const checkDigests = await watchDigests(session);
  const methods = await checkMethods(session);
  if (!report(...checkExits(session), ...methods) || !wants('functions', 'rollback')) {
    await checkTeardown(report, session);
    return null;
  }
  if (wants('functions')) report(...(await checkFunctions(session)));
  if (wants('replicas')) report(...(await checkDigests()));
  const baseline = await recordBaseline(session);
  const isValid = report(checkHistory(baseline));
  if (wants('replicas')) report(await checkAgreement(session));
  const hasNoExits = report(...checkExits(session));
  // The next step kills all nodes.
  await checkTeardown(report, session);
  const hasRightErrors = underTest.pods !== undefined || !wants('errors') || report(await checkErrors(session));
  return hasRightErrors && isValid && hasNoExits ? baseline : null;
}

/** Resolves to the crash that the data has not survived, and to null after a failed step. */
async function withOutages(examination: Examination, onNext: OnCluster): Promise<CrashKind | 'none' | null> {
  const { plan, underTest, system, report } = examination;
  const reason = whyNoDurability(system, examination);
  if (reason !== null) {
    report(skipped('durability', reason));
    return 'none';
  }
  const claimed = (['kill', 'power'] as const).filter((kind) => survivesOutage(system, kind));
  const disksOf = (kinds: readonly CrashKind[]) => (kinds.includes('power') ? [power] : []);
  const capabilities = await capabilitiesOn(plan, underTest, disksOf(claimed));
  const kinds = claimed.filter((kind) => capabilities[kind] === true);
  for (const some of canReadAgain(underTest.workload) && kinds.length > 0 ? [kinds] : kinds.map((kind) => [kind])) {
    const check = async (session: Session) => {
      for (const kind of some) {
        const step = await checkDurability(session, kind);
        report(step);
        if (step.status !== 'passed') return step.status === 'warning' ? kind : 'none';
      }
      return 'passed';
    };
    const result = await onNext('durability', check, disksOf(some));
    if (result !== 'passed') return result;
  }
  for (const kind of claimed)
    if (!kinds.includes(kind)) report(skipped('durability', `${kind}: ${capabilities[kind]}`));
  return 'none';
}

async function checkTeardown(report: Examination['report'], { cluster }: Session): Promise<void> {
  await cluster.tearDown?.().catch((thrown: unknown) => {
    report({ name: 'teardown', status: 'failed', detail: messageOf(thrown) });
  });
}

async function withFaults({ report, wants }: Examination, session: Session): Promise<void> {
  let hasFailed = false;
  for (const group of wants('kill', 'restart') ? session.groups() : []) {
    for await (const step of checkGroup(session, group, wants)) {
      hasFailed ||= step.status === 'failed';
      if (report(step) || step.name !== 'restart') continue;
      // The exit of a node of another group may be why clients are not served.
      report(...checkExits(session, group.nodes));
      return;
    }
    if (!report(...checkExits(session))) return;
  }
  // A mistake in the client would look like a cluster that stays down.
  if (hasFailed) return;
  const checks = [
    ...(wants('full-outage') ? [checkFullOutage] : []),
    ...(wants('start-order') ? [checkStartOrder] : []),
  ];
  for (const check of checks)
    for (const group of session.groups()) {
      const step = await check(session, group);
      if (
        !report(
          ...(step === null ? [] : [step]),
          ...checkExits(session, [], check === checkStartOrder ? 'start-order' : 'exits'),
        )
      )
        return;
    }
}

function checkExits(
  { run, system }: Session,
  reported: readonly string[] = [],
  name: StepName = 'exits',
): readonly Step[] {
  const crash = run.watchers.failures.crashes.find(({ node }) => !reported.includes(node));
  if (crash === undefined) return [];
  const ofRoles = adviceOnExit(system, crash);
  const advice =
    ofRoles ??
    'the server has to stay in the foreground. If it exits on purpose, for a supervisor to restart it, add "restarts: true"';
  const fix = { field: ofRoles === undefined ? 'run' : 'restarts', group: roleOf(system, crash.node), advice };
  return [failed(name, `${crash.node}: ${crash.message}`, fix)];
}

/** Null if the cluster does not start, which fails the step `name`. */
async function onCluster<Result>(
  { plan, underTest, system, hooks, report, wants }: Examination,
  name: StepName,
  work: (session: Session) => Promise<Result>,
  faults: readonly FaultKind[] = [],
): Promise<Result | null> {
  const cluster = await clusterOf(plan, underTest, {
    runId: `doctor-${randomUUID().slice(0, 8)}`,
    directory: null,
    ...disksFor(faults),
  });
  // The doctor samples the digests in a step of its own.
  const run = createRun(withoutCheck(plan, 'digest-changes'), underTest, cluster, hooks);
  try {
    return await cluster.drive(async () => {
      const beganMs = cluster.clock.now();
      try {
        await startCluster(run, { signal: hooks.signal });
      } catch (thrown) {
        const isFirst = name === 'start' || !wants('start');
        const detail = `${isFirst ? '' : 'a second start failed, perhaps on files outside node.directory: '}${messageOf(thrown)}`;
        if (thrown instanceof StartFailed) report(failed(name, detail, startFix(system, thrown.step)));
        else if (thrown instanceof AgentFailed) report({ name: 'agent-image', status: 'failed', detail });
        else if (thrown instanceof RunError || thrown instanceof UsageError)
          report({
            name,
            status: 'failed',
            detail,
            ...omitUndefined({ fix: plan.cluster === 'netns' ? missingProgramFix(system, plan.settings) : undefined }),
          });
        else throw thrown;
        return null;
      }
      const tookMs = Math.round(run.time.start() - beganMs);
      run.feed.start();
      if (underTest.pods !== undefined)
        report(passed('agent-image', `${underTest.pods.named.agentImage} runs in each pod`));
      if (name === 'start')
        report({ ...passed(name, `${describeMachines(run)}: ready after ${seconds(tookMs)}`), tookMs });
      return work(new Session(run, system));
    });
  } finally {
    run.abort.request();
    await cluster.stop();
    if (!run.feed.hasStarted) reportFailedStart(run);
  }
}

const startAdvice: Readonly<Record<StartStep['field'] | 'port', string>> = {
  files: 'return the text of each file by its name, without folders',
  prepare: 'each of these commands has to exit with 0; --logs shows their output',
  run: 'this command has to start the server, and stay in the foreground; --logs shows its output',
  port: 'name the port on which the server listens at node.host. If it is only slow, set "startsWithinS"',
  ready: 'correct the address, path or credentials of this check. If the server is only slow, set "startsWithinS"',
  afterStart: 'each of these commands has to exit with 0; --logs shows their output',
  setup: 'it is called once, when its nodes are ready. If it needs a leader, let "ready" wait for one',
  client: 'connect to node.host, at the port that serves clients',
};

function missingProgramFix(system: ServerSystem, settings: TestOptions['settings']): Fix | undefined {
  const part = sampleParts(system, settings).find(
    ({ runs, server }) => attempt(() => missingProgram(runs, server), null) !== null,
  );
  const advice = 'name the program of your server. If it is not on PATH, list its folder in "paths"';
  return part && { field: 'run', group: part.server.role, advice };
}

function startFix(system: ServerSystem, { field: failing, node = '' }: StartStep): Fix {
  const needed = system.needs?.[node];
  const runs = typeof needed === 'object' ? needed : definitionAt(system, node);
  const field = failing === 'ready' && runs.ready === undefined ? 'port' : failing;
  const group = needed === undefined ? roleOf(system, node) : node;
  const isLaterRole = Object.keys(system.roles ?? {}).indexOf(group ?? '') > 0;
  const ofSetup =
    failing === 'ready' && isLaterRole && system.setup !== undefined
      ? '. If it waits for what "setup" does, move that into an earlier role'
      : '';
  return { field, group, advice: `${startAdvice[field]}${ofSetup}` };
}
