/**
 * The `Software` for the user's servers: unmodified programs on the machines, and one process that hosts all their
 * clients.
 */

import { secretsOf } from '../../definitions/operations/secrets.ts';
import {
  defaultRecoveryS,
  defaultStartS,
  machinesWithoutClients,
  neededBy,
  type ServerSystem,
} from '../../definitions/server.ts';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { isRefusal } from '../../core/stand-in.ts';
import { NoAnswer, runsAlready, type Cluster, type Doubt, type ServerOptions } from '../cluster.ts';
import type { FaultControl } from '../faults.ts';
import { machineCluster } from '../machines/cluster.ts';
import type { Platform, ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site, Software } from '../machines/software.ts';
import { Answers } from './answers.ts';
import { watchAssertions, type AssertionWatch } from './assertions.ts';
import { CallFailed, type ControlSide, type Driver } from './calls.ts';
import { connectClient } from './client.ts';
import { commandFaults } from './commands.ts';
import { ServerDamage } from './damage.ts';
import { serverDisks } from './disk-faults.ts';
import { lifecycle } from './lifecycle.ts';
import { logPatterns } from './log-patterns.ts';
import { Members } from './members.ts';
import { exceptRelays, outsideServices } from './outside.ts';
import { makeParts, type Parts } from './parts.ts';
import { resetter } from './reset.ts';
import { checkRestarts } from './restart-loops.ts';
import { startServers } from './start.ts';
import { Starts } from './starts.ts';
import { Supervisor } from './supervisor.ts';
import { nodeVersions } from './versions.ts';
import { watch, type Watch } from './watch.ts';
import { testRunner } from './test-runner.ts';
import { GroupRestarts } from './group-restarts.ts';
import { crashOutput } from '../../core/crash-output.ts';
import { takeRemarks } from './remarks.ts';
import { UseRecord } from './use-record.ts';
import { InputError } from '../../core/inputs/place.ts';

/** Default timeouts in seconds, long enough for a busy machine. A system may override them. */
const limits = { startsWithinS: defaultStartS, connectsWithinS: 5, answersWithinS: 5 };
const connectsWithinS = (system: ServerSystem): number => system.connectsWithinS ?? limits.connectsWithinS;
/** A client that gave up within the time for recovery could not tell a call that hangs from one that is slow. */
const answersWithinS = (system: ServerSystem): number =>
  system.answersWithinS ??
  (system.everyCallReturns === true ? 3 * (system.recoversWithinS ?? defaultRecoveryS) : limits.answersWithinS);
const startLimits = (system: ServerSystem) => ({
  connectsWithinMs: 1000 * connectsWithinS(system),
  startsWithinMs: 1000 * (system.startsWithinS ?? limits.startsWithinS),
});
/** The timeout for querying a server's clock. */
const timeMs = 1_000;
/** The timeout for changing the faults of external services in the client process. */
const disturbMs = 5_000;

interface Supervision {
  /** How often each node is asked for its status. */
  readonly statusMs?: number | undefined;
}

export const serverCluster = (
  options: ServerOptions,
  platform: Platform<ServerMachines>,
  supervision: Supervision = {},
): Cluster => machineCluster(options, platform, servers(options, platform, supervision));

function running<Part>(part: Part | null): Part {
  if (part === null) throw new RunError('the cluster is not running');
  return part;
}

/** Makes client names unique by appending a counter. */
function numberedNames(): (name: string) => string {
  const counts = new Map<string, number>();
  return (name) => {
    const before = counts.get(name) ?? 0;
    counts.set(name, before + 1);
    return `${name}, ${before}`;
  };
}

const clientsConfig = ({ module, settings, workloadClient }: ServerOptions['deployment']) => ({
  module,
  settings,
  ...(workloadClient && { workloadClient }),
});

function controlSide(
  { machines: { all }, emit }: Site<ServerMachines>,
  parts: Parts,
  groups: GroupRestarts,
): ControlSide {
  return {
    operate: (step) => groups.operate(step),
    line(text) {
      for (const { name } of all) emit(name, 'log', `clients: ${text}`);
    },
    run: (node, command, isQuiet = false) =>
      parts.execute(all.find(({ name }) => name === node) as ServerMachine, { command, isQuiet }),
  };
}

/** Measures a server's clock skew. With a `driver`, it asks the server for its time. */
async function skewOf(machine: ServerMachine, driver: Driver | null): Promise<number> {
  // A server that is starting or cut off from its quorum may not respond. Then its process's clock is read instead.
  const reported =
    driver === null ? null : await driver.call({ what: 'time', node: machine.name }, timeMs).catch(() => null);
  return reported === null ? await machine.skewMs() : Number(reported);
}

async function reportFailedServices({ machines, emit }: Site<ServerMachines>): Promise<void> {
  for (const { service, problem, output } of (await machines.failedServices?.()) ?? [])
    emit(service, 'crash', problem, output);
}

function abortAtRefusal(
  platform: Platform<ServerMachines>,
  system: ServerSystem,
  node: string,
  line: string,
): UsageError {
  const error = new UsageError(`${system.name} sent a request that ${node} refused. ${line}`);
  platform.abort?.(error);
  return error;
}

const outsideFaults = (system: ServerSystem, driver: () => Driver): Partial<FaultControl> =>
  outsideServices(system).length === 0
    ? {}
    : {
        disturb: async (service, faults) =>
          Number(await driver().call({ what: 'disturb', service, faults }, disturbMs)),
      };

const definitionCalls = (
  system: ServerSystem,
  driver: () => Driver,
): Pick<Cluster, 'callDefinition' | 'replicaDigest'> => ({
  callDefinition: (what, node) => driver().call({ what, node }, 1000 * connectsWithinS(system)),
  replicaDigest: (node) =>
    driver()
      .call({ what: 'replicaDigest', node }, 1000 * answersWithinS(system))
      .catch((thrown: unknown) => {
        throw new NoAnswer(`"replicaDigest" failed at ${node}: ${messageOf(thrown)}`, true);
      }),
});

const statusObservers = (watched: () => Watch | null): Pick<Cluster, 'polledRoles' | 'onStatus'> => ({
  polledRoles: () => watched()?.roles ?? [],
  onStatus: (listener) => watched()?.onStatus(listener),
});

const machineObservers = (site: () => Site<ServerMachines> | null): Pick<Cluster, 'containerDigests' | 'outputOf'> => ({
  containerDigests: () => site()?.machines.digests,
  outputOf: (node) => crashOutput(running(site()).look(node).printed),
});

const machineDoubts = (site: Site<ServerMachines> | null, parts: Parts): readonly Doubt[] => [
  ...(site?.machines.doubts ?? []),
  ...parts.doubts(),
];

/** The clients of a definition: how to connect one, and the bugs that their results show. */
function clientsOf(
  { system, module, settings }: ServerOptions['deployment'],
  site: () => Site<ServerMachines>,
  driver: () => Driver,
) {
  const numbered = numberedNames();
  const answers = new Answers();
  const methods = new Set<string>();
  const use = new UseRecord(system);
  /** The first wrong result of a function of the definition. */
  let wrongResult: UsageError | null = null;
  const onMistake = (message: string): never => {
    wrongResult ??= new InputError(message);
    throw new CallFailed(message, false);
  };
  const withoutRemarks = <Result>(response: Result): Result =>
    takeRemarks(system.name, use.ofClientProcess, response, onMistake);
  const errorOf = (problem: string | null): UsageError | null =>
    problem === null ? null : new UsageError(`the clients of ${system.name} in ${module} are wrong: ${problem}`);
  return {
    use,
    about: {
      /** The names of the clients' methods. */
      methods,
      answersWithinMs: 1000 * answersWithinS(system),
      canConnectTo: (node: string) => !machinesWithoutClients(system, settings).includes(node),
      idleMs: () =>
        driver()
          .call({ what: 'idle-time' }, timeMs)
          .then(
            (ms) => (typeof ms === 'number' ? ms : null),
            () => null,
          ),
      thrownErrors: answers.thrownErrors,
      mistakes: {
        report: (problem: string) => answers.report(problem),
        early: () => wrongResult ?? errorOf(answers.earlyProblem()),
        stalling: () => errorOf(answers.stallingProblem()),
      },
    },
    learnMethods(names: readonly string[]): void {
      for (const name of [...names, ...Object.keys(system.promises?.operations ?? {})]) methods.add(name);
    },
    mistake: () => wrongResult ?? errorOf(answers.problem()),
    wrongResult: () => wrongResult,
    listeningTo: (connected: Driver): Driver => ({
      call: (call, timeoutMs) => connected.call(call, timeoutMs).then(withoutRemarks),
      close: () => connected.close(),
    }),
    connect: ({ name }: ServerMachine, client = 'client') =>
      connectClient(
        {
          driver: driver(),
          answers,
          connectsWithinMs: 1000 * connectsWithinS(system),
          nextName: () => numbered(client),
          nodeAt: (host) =>
            site().machines.all.find((machine) => machine.host === host)?.name ?? site().machines.nodeAt?.(host),
        },
        name,
      ),
  };
}

interface ServerContext {
  readonly system: ServerSystem;
  readonly site: () => Site<ServerMachines>;
  readonly driver: () => Driver;
  readonly parts: Parts;
  /** The system's own nodes, without the servers that it needs. */
  readonly own: readonly string[];
  readonly platform: Platform<ServerMachines>;
  /** Takes a bug in the definition, which leaves the run without a verdict. */
  readonly onMistake: (error: UsageError) => void;
}

/** The parts that start, stop and damage nodes. All of them learn from `starts` whether a node is ready. */
function nodeControls(context: ServerContext, { runId, faultNeeds = [] }: ServerOptions) {
  const { system, site, driver, parts, own: nodes, platform } = context;
  const needs = neededBy(system);
  const call = (what: 'ready' | 'afterEachStart' | 'status', node: string) =>
    // Clew does not start servers that exist already.
    what === 'afterEachStart' && platform.kind === 'existing'
      ? Promise.resolve(null)
      : driver().call({ what, node }, 1000 * connectsWithinS(system));
  const supervisor = new Supervisor({ needs, site });
  const starts: Starts = new Starts({
    site,
    parts,
    call,
    hasNeeds: needs.length > 0,
    mayBeReady: (node) => supervisor.mayEndStartUp(node) && !members.awaitsJoin(node),
    onReady: (node) => supervisor.becameReady(node),
  });
  const members = new Members({ ...context, nodes, starts, answersWithinMs: 1000 * answersWithinS(system) });
  const versions = nodeVersions(site, starts, (node) => call('status', node));
  const disks = serverDisks(site, platform.kind !== 'sim' && faultNeeds.includes('disk'));
  const groups = new GroupRestarts({ ...context, nodes, starts });
  const life = lifecycle({ ...context, members, supervisor, groups, versions, starts, disks });
  const hasFailed = (node: string): boolean => platform.hasFailed?.(node) === true || disks.hasFailed(node);
  const damage = new ServerDamage({ ...context, runId, starts, hasFailed });
  return { starts, supervisor, groups, versions, disks, damage, life, hasFailed };
}

function servers(
  options: ServerOptions,
  platform: Platform<ServerMachines>,
  { statusMs }: Supervision,
): Software<ServerMachines> {
  const { deployment, nodes, seed } = options;
  const { system } = deployment;
  const { connectsWithinMs, startsWithinMs } = startLimits(system);
  let site: Site<ServerMachines> | null = null;
  let driver: Driver | null = null;
  let watched: Watch | null = null;
  let assertions: AssertionWatch | null = null;
  /** The first feature that a stand-in lacked, or a bug in `restarts`. The run has no verdict then: see `refusalOf`. */
  let refusal: UsageError | null = null;

  const [at, called] = [(): Site<ServerMachines> => running(site), (): Driver => running(driver)];
  const clients = clientsOf(deployment, at, called);
  const parts = makeParts(deployment, platform.kind);
  const own = nodes.filter((node) => !neededBy(system).includes(node));
  const onMistake = (error: UsageError): unknown => (refusal ??= error);
  const context = { system, site: at, driver: called, parts, own, platform, onMistake };
  const { starts, supervisor, groups, versions, disks, damage, life, hasFailed } = nodeControls(context, options);
  const logs = logPatterns(system, own, at);
  const commands = commandFaults({ system, platform, site: at, driver: called, parts });
  const isExcused = (node: string): boolean => hasFailed(node) || damage.mayExit(node);
  const { save: saveState, ...resets } = resetter();
  const tests = system.compose?.tests && testRunner({ suite: system.compose.tests, seed, site: at, startsWithinMs });

  return {
    traitorsMax: null,
    hide: secretsOf(system.promises).hide,
    own: {
      runsServers: true,
      starts,
      ...(tests && { tests }),
      assertions: () => secretsOf(system.promises).hide(assertions?.results()),
      checkRestarts: (signal) => checkRestarts({ system, site: at(), stateOfNode: life.restartStateOf, signal }),
      clients: clients.about,
      ...statusObservers(() => watched),
      ...machineObservers(() => site),
      restart: (node, delayMs) => supervisor.crashed(node, delayMs),
      ...resets,
      ...definitionCalls(system, called),
      logFilesRead: logs.filesRead,
      definitionUse: () => clients.use.soFar(),
      doubts: () => [...clients.use.ofClientProcess.doubts, ...life.excusedCrashes, ...machineDoubts(site, parts)],
      async settle() {
        const error = refusal ?? clients.mistake();
        if (error !== null) throw error;
        await watched?.settle();
        assertions?.poll();
        await Promise.all([logs.readFiles(), reportFailedServices(at()), clients.use.disks.settle()]);
      },
      async tearDown() {
        if (deployment.workloadClient?.hasTeardown !== true) return;
        // The definition's `invariant` would miss its data.
        watched?.stop();
        await called().call({ what: 'teardown' }, startsWithinMs);
      },
    },
    load: () => Promise.resolve(),
    async start(started) {
      site = started;
      // A program learns where to write its assertions when Clew starts it.
      assertions = runsAlready(platform.kind) ? null : watchAssertions(started, isExcused, tests?.onSetUp);
      const config = { ...clientsConfig(deployment), ...(await parts.assign(started.machines.all)) };
      const connecting = started.machines
        .startClients(config, controlSide(started, parts, groups), startsWithinMs)
        .then((connected) => (driver = clients.listeningTo(connected)));
      const start = { system, site: started, driver: connecting, parts, starts, startsWithinMs, connectsWithinMs };
      const { methods, offered } = await startServers(start).catch((thrown: unknown) => {
        throw refusal ?? clients.wrongResult() ?? thrown;
      });
      clients.learnMethods(methods);
      await saveState(start);
      clients.use.start(started.machines.all, offered);
      watched = watch(started, own, called(), system.invariant !== undefined, statusMs);
    },
    ...life,
    faults: (all) => damage.faults(disks.faults(clients.use.disks.faults(exceptRelays(system, all))), life.faults),
    mayExit: (node) => disks.isFailing(node) || damage.mayExit(node),
    // Don't wait for the server: it may be unable to serve without its peers.
    answers: () => Promise.resolve(null),
    logFiles: (node) => (own.includes(node) ? (system.logFiles ?? []) : []),
    said(node, line) {
      logs.printed(node, line);
      if (refusal === null && !own.includes(node) && isRefusal(line))
        refusal = abortAtRefusal(platform, system, node, line);
      return { node, at: at().clock.now(), kind: 'log', name: line };
    },
    skew: (machine, skew) => machine.skew(skew),
    async observe(machine) {
      const observation = await machine.hears();
      if (observation === null) return null;
      const skewMs = await skewOf(machine, system.time !== undefined && !parts.of(machine).isNeeded ? called() : null);
      const incarnation = String(at().look(machine.name).starts);
      return { ...observation, incarnation, probes: watched?.probes(machine.name) ?? {}, skewMs };
    },
    doors: { versions, ...outsideFaults(system, called), ...commands },
    connect: clients.connect,
    close() {
      driver?.close();
      damage.close();
    },
  };
}
