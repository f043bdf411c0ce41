/** The first start of the user's servers: from preparing each node until clients can connect. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { ServiceFailed, type ServerMachine, type ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import type { Driver } from './calls.ts';
import { errorWatch, slowStartMs } from './error-watch.ts';
import type { ClientMethods, Inspected } from './open-clients.ts';
import type { Parts } from './parts.ts';
import type { Starts } from './starts.ts';
import {
  endedAtStart,
  isCommonMistake,
  needsPackage,
  notReady,
  quotedWithAdvice,
  StartFailed,
  type StartStep,
} from './start-problem.ts';
import { describeStartFault, injectStartFault } from './start-fault.ts';
import { deadlineIn, type Deadline } from '../timeouts.ts';

const askEveryMs = 50;
/**
 * This many TypeErrors from `client` are a bug in the definition: the servers are ready, and waiting would not help.
 */
const bugsMax = 60;
/** A node with a restart policy may exit this often before it is ready for the first time. */
const startsMax = 30;

export interface StartOptions {
  readonly system: ServerSystem;
  readonly site: Site<ServerMachines>;
  readonly driver: Promise<Driver>;
  readonly parts: Parts;
  readonly starts: Starts;
  readonly startsWithinMs: number;
  readonly connectsWithinMs: number;
}

/** Resolves to the names of the methods that clients have. */
export async function startServers(options: StartOptions): Promise<ClientMethods> {
  const { site, startsWithinMs } = options;
  const { clock } = site;
  for (const notice of site.machines.notices ?? []) site.waiting.say?.(notice);
  // Its error is thrown below, where it is awaited.
  options.driver.catch(() => undefined);
  // Before the servers, whose outgoing connections could take the companions' port.
  if (site.machines.accompany !== undefined) await site.machines.accompany();
  const { atMs = 0, forMs = 0 } = site.waiting.fault ?? {};
  // TCP may back off for as long as the fault has lasted.
  await startNodes(options, deadlineIn(clock, startsWithinMs + atMs + 2 * forMs));
  await setUp(options);
  return findMethods(options, await options.driver, deadlineIn(clock, startsWithinMs));
}

async function startNodes(options: StartOptions, deadline: Deadline): Promise<void> {
  const { system, site, parts, starts } = options;
  const { all } = site.machines;
  const tryAgain = secondStarts(options, deadline);
  const { fault } = site.waiting;
  let faultEnd: Promise<void> | undefined;

  const rethrowerFor =
    ({ name }: ServerMachine, field: StartStep['field']) =>
    (thrown: unknown): never => {
      if (thrown instanceof UsageError) throw thrown;
      const { printed } = site.look(name);
      throw new StartFailed(`${name}: ${messageOf(thrown)}; ${quotedWithAdvice(printed)}`, { field, node: name });
    };
  const prepareNode = async (machine: ServerMachine): Promise<void> => {
    const { server, runs } = parts.of(machine);
    await machine.write(runs.files?.(server) ?? {}).catch(rethrowerFor(machine, 'files'));
    await parts.executeAll(machine, runs.prepare?.(server)).catch(rethrowerFor(machine, 'prepare'));
  };
  const startNode = async (machine: ServerMachine, isPrepared = false): Promise<void> => {
    const { name } = machine;
    const { server, runs } = parts.of(machine);
    if (!isPrepared) await prepareNode(machine);
    await site.launch(name);
    if (fault !== undefined) await (faultEnd ??= injectStartFault(site, fault));
    await untilReady(options, machine, deadline).catch((thrown: unknown) => tryAgain(machine, thrown));
    await setUpNeeded(options, name);
    const after = runs.afterStart?.(server) ?? [];
    await parts.executeAll(machine, after).catch(rethrowerFor(machine, 'afterStart'));
    if (after.length > 0) await untilReady(options, machine, deadline);
  };
  /** The errors of the other nodes that are not ready, which may contain the real cause. */
  const otherErrors = (reported: string): readonly string[] => {
    const errorOf = ({ name }: ServerMachine): string | null => {
      const { uncaught, error } = site.look(name).printed;
      return uncaught ?? error;
    };
    const isReported = ({ name }: ServerMachine): boolean => reported.startsWith(name);
    // Nodes that run the same program fail in the same way.
    const known = new Set([null, ...all.filter(isReported).map(errorOf)]);
    return all.flatMap((one) => {
      const error = errorOf(one);
      if (starts.hasServed(one.name) || known.has(error)) return [];
      known.add(error);
      return [`the first error of ${one.name}: ${error ?? ''}`];
    });
  };

  const inOrder = system.startsInOrder === true && system.compose === undefined;
  // Compose starts all its services together, in its own order.
  const needed = system.compose === undefined ? all.filter((one) => parts.of(one).isNeeded) : [];
  const startAll = async (): Promise<void> => {
    await Promise.all(needed.map((one) => startNode(one)));
    let before: Promise<unknown> = Promise.resolve();
    const nodes = all.filter((one) => !needed.includes(one));
    // Nodes of a service share a database. Their migrations run one at a time, before any node starts.
    const isPrepared = system.promises !== undefined;
    if (isPrepared) for (const one of nodes) await prepareNode(one);
    const start = (one: ServerMachine): Promise<void> => startNode(one, isPrepared);
    const byIndex = nodes.toSorted((a, b) => parts.of(a).server.index - parts.of(b).server.index);
    for (const [role, members] of Map.groupBy(byIndex, (one) => parts.of(one).server.role)) {
      await Promise.all(members.map((one) => (before = inOrder ? before.then(() => start(one)) : start(one))));
      if (role !== undefined && system.roles?.[role]?.setup !== undefined) await setUp(options, role);
    }
  };
  await Promise.all([options.driver, startAll()]).catch((thrown: unknown) => {
    if (!(thrown instanceof RunError) || thrown instanceof ServiceFailed) throw thrown;
    const context = fault === undefined ? [] : [`in this run, ${describeStartFault(fault)}`];
    const problem = [thrown.message, ...otherErrors(thrown.message), ...context].join('; ');
    const advice = site.machines.adviceOn?.(problem) ?? null;
    const message = advice === null ? problem : `${problem}; ${advice}`;
    throw thrown instanceof StartFailed ? new StartFailed(message, thrown.step) : new RunError(message);
  });
}

/** Calls the `setup` of a role, or else that of the definition. */
async function setUp(options: StartOptions, role?: string): Promise<void> {
  const { system, startsWithinMs } = options;
  const owner = role === undefined ? system.name : `the role ${role}`;
  const call = role === undefined ? ({ what: 'setup' } as const) : ({ what: 'role-setup', role } as const);
  const driver = await options.driver;
  await driver.call(call, startsWithinMs).catch((thrown: unknown) => {
    checkPackages(system, thrown);
    throw new StartFailed(`the setup of ${owner} failed: ${messageOf(thrown)}`, { field: 'setup' });
  });
}

async function setUpNeeded({ system, driver, startsWithinMs }: StartOptions, node: NodeId): Promise<void> {
  const needed = system.needs?.[node];
  if (typeof needed !== 'object' || needed.initialize === undefined) return;
  await (await driver).call({ what: 'load', node }, startsWithinMs).catch((thrown: unknown) => {
    throw new UsageError(`the setup of ${node} failed: ${messageOf(thrown)}`);
  });
}

/**
 * A service that exits at its first start is started once more, when no other node is starting. If it then becomes
 * ready, it had lost a race: the run continues, and reports that crash as its failure. If it exits again, it can't
 * start at all, and the first error is thrown.
 */
function secondStarts(options: StartOptions, deadline: Deadline) {
  const { system, site, parts, starts } = options;
  const { clock } = site;
  const isService = system.needs !== undefined || system.promises !== undefined;
  const isStarting = (one: ServerMachine): boolean => one.runs() && !starts.hasServed(one.name);
  let queue: Promise<unknown> = Promise.resolve();
  return (machine: ServerMachine, thrown: unknown): Promise<void> => {
    const { name } = machine;
    const hasExited = thrown instanceof RunError && !machine.runs() && !site.isOver();
    if (!hasExited || !isService || parts.of(machine).isNeeded || isCommonMistake(site.look(name).printed))
      throw thrown;
    const again = queue.then(async () => {
      const untilMs = Math.min(deadline(), clock.now() + slowStartMs);
      while (site.machines.all.some(isStarting) && clock.now() < untilMs && !site.isOver())
        await clock.sleep(askEveryMs);
      await site.launch(name);
      await untilReady(options, machine, deadline).catch(() => Promise.reject(thrown));
    });
    queue = again;
    return again;
  };
}

async function untilReady(options: StartOptions, machine: ServerMachine, deadline: Deadline): Promise<void> {
  const { site, starts, driver, startsWithinMs } = options;
  const { name } = machine;
  await driver;
  const showError = errorWatch({
    clock: site.clock,
    say: site.waiting.say,
    state: `${name} is not ready yet (startsWithinS: ${startsWithinMs / 1000})`,
    lastLine: () => site.look(name).printed.last.at(-1),
  });
  const onError = (error: string): void => {
    throwIfHopeless(options, error);
    const { isRestarting, starts: attempts, printed } = site.look(name);
    if (!machine.runs() && !(isRestarting && attempts < startsMax))
      throw new StartFailed(endedAtStart(name, printed), { field: 'run', node: name });
    showError(error);
    if (site.clock.now() > deadline())
      throw new StartFailed(notReady(name, printed, error, startsWithinMs), { field: 'ready', node: name });
  };
  await starts.untilReady(name, { pauseMs: askEveryMs, onError });
}

/** Returns the client's method names, as soon as a client can be opened at any node. */
async function findMethods(options: StartOptions, driver: Driver, deadline: Deadline): Promise<ClientMethods> {
  const { system, site, parts, startsWithinMs, connectsWithinMs } = options;
  const all = site.machines.all.filter((one) => !parts.of(one).isNeeded && parts.of(one).runs.hasClients !== false);
  const state = `no client can connect yet (startsWithinS: ${startsWithinMs / 1000})`;
  const showError = errorWatch({ clock: site.clock, say: site.waiting.say, state });
  let bugs = 0;
  for (let attempt = 0; ; attempt++) {
    const node = all[attempt % all.length]?.name ?? '';
    const found = await driver.call({ what: 'methods', node }, connectsWithinMs).then(
      (inspected) => inspected as Inspected,
      (thrown: unknown) => ({ error: messageOf(thrown) }),
    );
    if ('methods' in found) return found;
    if ('bug' in found && ++bugs >= bugsMax)
      throw new UsageError(`"client" of ${system.name} did not create a client: ${found.bug}`);
    const error = 'bug' in found ? found.bug : found.error;
    throwIfHopeless(options, error);
    showError(error);
    if (site.clock.now() > deadline())
      throw new StartFailed(`no client can connect: ${node}: ${error}`, { field: 'client' });
    await site.clock.sleep(askEveryMs);
  }
}

function throwIfHopeless({ system, site }: StartOptions, error: string): void {
  if (site.isOver() || site.waiting.signal?.aborted === true)
    throw new RunError('the cluster was stopped while it started');
  checkPackages(system, error);
}

/** Throws a UsageError if the user's module needs a package that is not installed, since retrying would not help. */
function checkPackages({ name }: ServerSystem, thrown: unknown): void {
  const needs = needsPackage(name, messageOf(thrown));
  if (needs !== null) throw new UsageError(needs);
}
