/** Exposes the functions of a user's `ServerSystem` as serializable calls, which run inside the servers' network. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { faultActionsOf, isViolation } from '../../definitions/fault-commands.ts';
import type { Json } from '../../definitions/protocol.ts';
import {
  partsOf,
  watchSettingsOf,
  type Administration,
  type NeededServer,
  type NodeCommands,
  type ServerNode,
  type ServerPart,
  type ServerPlace,
  type ServerSystem,
} from '../../definitions/server.ts';
import { settingsOfWorkload, type ClientParts, type WorkloadClient } from '../../definitions/workload-client.ts';
import { withoutStack } from '../../core/errors.ts';
import type { HttpTrouble } from '../faults.ts';
import { clientPartsOf, OpenClients, type Invocation } from './open-clients.ts';
import { reasonOf, isBug } from './answers.ts';
import { answerOutside } from './outside.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { settingsWatcher } from '../../core/inputs/setting-reads.ts';
import type { Doubt } from '../cluster.ts';
import { invariantAt, transferable } from './observations.ts';
import { nothingUsed, sendingRemarks } from './remarks.ts';

/** The configuration of the client process. */
export interface ClientsConfig {
  /** The module that exports `system`. */
  readonly module: string;
  readonly places: readonly ServerPlace[];
  readonly settings: Readonly<Record<string, Json>>;
  readonly workloadClient?: WorkloadClient;
  /** A certificate that the clients trust besides those of Node.js. */
  readonly trusts?: string;
}

/** The services that the control node offers to the client process. */
export interface ControlSide {
  /** Takes a line that the process has printed. */
  readonly line: (text: string) => void;
  /** Runs a program on a node's machine, and resolves to its output. See `Program.isQuiet`. */
  readonly run: (node: string, command: readonly string[], isQuiet?: boolean) => Promise<string>;
  readonly operate: (step: OperatorStep) => Promise<void>;
}

/** See `Operator`. */
export interface OperatorStep {
  readonly action: 'stop' | 'start';
  readonly node: string;
  readonly extraArguments?: readonly string[];
}

/** What the client process can call at the control node. */
export type Orders = Pick<ControlSide, 'run' | 'operate'>;

export type Call =
  | {
      readonly what: 'ready' | 'afterEachStart' | 'status' | 'time' | 'invariant' | 'replicaDigest';
      readonly node: string;
    }
  /** Asks the member `at` to add or remove the node. */
  | {
      readonly what: 'join' | 'leave';
      readonly node: string;
      readonly members: readonly string[];
      readonly at: string;
    }
  /** The `request` of this entry of `faultCommands`. Returns a `RequestResult`. */
  | { readonly what: 'request'; readonly node: string; readonly name: string }
  /** The `restartGroup` of this node's role. Returns a `RequestResult`. */
  | { readonly what: 'restart-group'; readonly node: string }
  | { readonly what: 'setup'; readonly resets?: true }
  /** The `teardown` of the workload. */
  | { readonly what: 'teardown' }
  /** Returns how long the event loop of a real client process has waited so far, in ms. */
  | { readonly what: 'idle-time' }
  | { readonly what: 'role-setup'; readonly role: string }
  /** For a needed server: its `initialize`; saving its data; restoring what was saved last; its `tables`. */
  | { readonly what: 'load' | 'snapshot' | 'restore' | 'tables'; readonly node: string }
  | { readonly what: 'advance-counters'; readonly node: string; readonly count: number }
  /** Returns how many requests faults have affected so far. */
  | { readonly what: 'disturb'; readonly service: string; readonly faults: readonly HttpTrouble[] }
  /** `client`: a name that the caller has chosen. Returns true for a client that records its statements. */
  | { readonly what: 'open'; readonly client: string; readonly node: string }
  | ({ readonly what: 'invoke' } & Invocation)
  /** Opens and closes a client, and returns an `Inspected`. */
  | { readonly what: 'methods'; readonly node: string }
  /** Returns the SQL statements of an `invoke` that has failed or timed out. */
  | { readonly what: 'statements'; readonly client: string }
  | { readonly what: 'close'; readonly client: string };

export type RequestResult = { readonly text: string } | { readonly violation: string } | { readonly bug: string };

/** The user's function threw or timed out. */
export class CallFailed extends Error {
  override readonly name = 'CallFailed';
  readonly isRefused: boolean;
  constructor(message: string, isRefused: boolean) {
    super(message);
    this.isRefused = isRefused;
  }
}

/** The control node's connection to those functions. */
export interface Driver {
  /** Rejects with a `CallFailed`. */
  call(call: Call, timeoutMs: number): Promise<Json>;
  close(): void;
}

type CallsConfig = Pick<ClientsConfig, 'places' | 'settings' | 'workloadClient'> & {
  readonly module?: string;
  /** What the module of `workloadClient` exports, if it has one. */
  readonly workload?: ClientParts | undefined;
};

/** Executes calls, and checks what the definition's functions return. The control process needs `takeRemarks` for the results. */
export function answering(given: ServerSystem, config: CallsConfig, control: Orders): (call: Call) => Promise<unknown> {
  const used = nothingUsed();
  const system = checkInput('ServerSystem', given, {
    subject: `the definition in ${config.module ?? given.name}`,
    watchCallback: (path) => () => void used.callbacks.add(path),
  });
  watchSettingsOf(system, settingsWatcher(system.name));
  const workload = clientPartsOf(given, config.workloadClient, config.workload);
  const clients = new OpenClients(system, config.workloadClient, workload, used.methods);
  return sendingRemarks(system.name, used, executing(system, config, control, workload, clients, used.doubts));
}

function executing(
  system: ServerSystem,
  { places, settings, module = system.name }: CallsConfig,
  control: Orders,
  workload: ClientParts | undefined,
  clients: OpenClients,
  doubts: Doubt[],
): (call: Call) => Promise<unknown> {
  const outside = answerOutside(system);
  const parts = partsOf(system, places, settings, (needed) => (typeof needed === 'function' ? { port: 80 } : needed));
  const nodes = parts[0]?.server.nodes ?? [];
  const ofWorkload = async (step: 'setup' | 'teardown'): Promise<null> => {
    await workload?.[step]?.(nodes, settingsOfWorkload(workload.settings, nodes[0]?.settings));
    return null;
  };
  const partOf = (name: string): ServerPart => {
    const part = parts.find(({ server }) => server.name === name);
    if (part === undefined) throw new Error(`no node ${name}`);
    return part;
  };
  const nodeOf = (name: string): ServerNode => partOf(name).server;
  const neededOf = (name: string): NeededServer => partOf(name).runs;
  const statusCommands = statusCommandsOf(control);
  const restorers = new Map<string, (() => Promise<void>) | undefined>();

  return async (call) => {
    switch (call.what) {
      case 'ready': {
        const { server, runs } = partOf(call.node);
        if (runs.isAlwaysReady === true) return null;
        if ((await (runs.ready?.(server) ?? reach(server, runs.port))) === false)
          throw new Error('"ready" returned false');
        return null;
      }
      case 'afterEachStart': {
        const { server, runs } = partOf(call.node);
        await runs.afterEachStart?.(server, { run: (command) => control.run(call.node, command) });
        return null;
      }
      case 'status':
        return (await partOf(call.node).runs.status?.(nodeOf(call.node), statusCommands(call.node))) ?? {};
      case 'time':
        return clockOffset(system, nodeOf(call.node));
      case 'invariant':
        return invariantAt(system, nodeOf(call.node), module, doubts);
      case 'replicaDigest':
        return transferable(call.what, await system.replicaDigest?.(nodeOf(call.node)), module);
      case 'join':
      case 'leave': {
        const at = nodeOf(call.at);
        const cluster: Administration = {
          members: call.members.map(nodeOf),
          at,
          run: (command, target = at) => control.run(target.name, command),
        };
        return system[call.what]?.(nodeOf(call.node), cluster);
      }
      case 'request':
        return requestAction(system, call.name, nodeOf(call.node));
      case 'restart-group':
        return restartGroup(partOf(call.node), control);
      case 'setup':
        // An earlier run may have ended without its teardown, or may have left nothing for it to remove.
        if (call.resets === true) await ofWorkload('teardown').catch(() => undefined);
        if (call.resets === true) await system.reset?.(nodes);
        await system.setup?.(nodes);
        return ofWorkload('setup');
      case 'teardown':
        return ofWorkload('teardown');
      case 'role-setup':
        return (await system.roles?.[call.role]?.setup?.(nodes.filter(({ role }) => role === call.role)), null);
      case 'load':
        return (await neededOf(call.node).initialize?.(nodeOf(call.node), dirname(module)), null);
      case 'snapshot':
        return (restorers.set(call.node, await neededOf(call.node).snapshot?.(nodeOf(call.node))), null);
      case 'restore':
        return (await restorers.get(call.node)?.(), null);
      case 'tables':
        return neededOf(call.node).tables?.(nodeOf(call.node));
      case 'advance-counters':
        return (await neededOf(call.node).advanceCounters?.(nodeOf(call.node), call.count), null);
      case 'disturb':
        return outside.disturb(call.service, call.faults);
      case 'idle-time':
        return performance.eventLoopUtilization().idle;
      case 'open':
        return clients.open(call.client, nodeOf(call.node));
      case 'methods':
        return clients.inspect(nodeOf(call.node));
      case 'invoke':
        return clients.invoke(call);
      case 'statements':
        return clients.statementsOf(call.client) ?? [];
      case 'close':
        return clients.close(call.client);
    }
  };
}

async function clockOffset(system: ServerSystem, node: ServerNode): Promise<number | null> {
  const before = Date.now();
  const time = await system.time?.(node);
  return time === undefined ? null : time - (before + Date.now()) / 2;
}

/** Polls go on after a timeout, and would fill a node that hangs with processes. */
const statusCommandsMax = 8;

function statusCommandsOf(control: Orders): (node: string) => NodeCommands {
  const running = new Map<string, number>();
  const count = (node: string, change: number): void => void running.set(node, (running.get(node) ?? 0) + change);
  return (node) => ({
    async run(command) {
      if (running.get(node) === statusCommandsMax)
        throw new Error(`${statusCommandsMax} earlier commands of "status" have not ended at ${node}`);
      count(node, 1);
      return control.run(node, command, true).finally(() => count(node, -1));
    },
  });
}

/** Converts an error into a `CallFailed` for the control node. */
export const failureOf = (thrown: unknown): CallFailed =>
  withoutStack(
    () => new CallFailed(reasonOf(thrown), (thrown as { readonly isRefused?: unknown } | null)?.isRefused === true),
  );

async function requestAction(system: ServerSystem, name: string, node: ServerNode): Promise<RequestResult> {
  try {
    const action = faultActionsOf(system)[name];
    const result = await action?.request?.(node);
    if (result instanceof Error) throw result;
    if (action?.check !== undefined && typeof result !== 'string') return { bug: 'returned no text for its "check"' };
    return { text: typeof result === 'string' ? result : '' };
  } catch (thrown) {
    if (isViolation(thrown)) return { violation: reasonOf(thrown) };
    if (!isBug(thrown)) throw thrown;
    return { bug: `threw an error: ${reasonOf(thrown)}` };
  }
}

async function restartGroup({ server, runs }: ServerPart, control: Orders): Promise<RequestResult> {
  const nodes = server.nodes.filter(({ role }) => role === server.role);
  try {
    await runs.restartGroup?.(nodes, {
      stop: ({ name }) => control.operate({ action: 'stop', node: name }),
      start: ({ name }, extraArguments = []) => control.operate({ action: 'start', node: name, extraArguments }),
      run: (command, { name }) => control.run(name, command),
    });
    return { text: '' };
  } catch (thrown) {
    if (!isBug(thrown)) throw thrown;
    return { bug: reasonOf(thrown) };
  }
}

async function reach({ host }: ServerNode, port: number | undefined): Promise<void> {
  if (port === undefined) throw new Error('the system needs "ready" or "port"');
  const socket = connect(port, host);
  try {
    await once(socket, 'connect');
  } finally {
    socket.destroy();
  }
}
