/** Exposes the functions of a user's `ServerSystem` as serializable calls, which run inside the servers' network. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { faultActionsOf, isViolation } from '../../../systems/fault-commands.ts';
import type { Json } from '../../../systems/protocol.ts';
import {
  partsOf,
  watchSettingsOf,
  type Administration,
  type NeededServer,
  type NodeCommands,
  type ServerClient,
  type ServerNode,
  type ServerPart,
  type ServerPlace,
  type ServerSystem,
} from '../../../systems/server.ts';
import type { SqlStatement } from '../../../systems/sql-statement.ts';
import type { ClientParts, WorkloadClient } from '../../../systems/workload-client.ts';
import { messageOf, withoutStack } from '../../core/errors.ts';
import type { HttpTrouble } from '../faults.ts';
import { asksItself, doubtAbout, isAcknowledgement, isBug, isMistake, mistakeIn } from './answers.ts';
import { FeedStreams } from './feed-streams.ts';
import { answerOutside } from './outside.ts';
import { dataTypeOf } from '../../history/data-types.ts';
import { isList } from '../../core/json.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { settingsWatcher } from '../../core/inputs/setting-reads.ts';
import { warnOnce } from '../../core/inputs/warnings.ts';
import { invariantAt, transferable } from './observations.ts';
import { sendingRemarks } from './remarks.ts';
import { ownClientsOf, type OwnClients } from './own-clients.ts';
import { nonDataIn } from '../../core/inputs/values.ts';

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
  | { readonly what: 'ready' | 'status' | 'time' | 'invariant' | 'replicaDigest'; readonly node: string }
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
  /** Returns how long the event loop of a real client process has waited so far, in ms. */
  | { readonly what: 'idle-time' }
  | { readonly what: 'role-setup'; readonly role: string }
  /** For a needed server: its `initialize`; saving its data; restoring what was saved last; its `tables`. */
  | { readonly what: 'load' | 'snapshot' | 'restore' | 'tables'; readonly node: string }
  | { readonly what: 'advance-counters'; readonly node: string; readonly count: number }
  /** Returns how many requests faults have affected so far. */
  | { readonly what: 'disturb'; readonly service: string; readonly troubles: readonly HttpTrouble[] }
  /** `client`: a name that the caller has chosen. Returns true for a client that records its statements. */
  | { readonly what: 'open'; readonly client: string; readonly node: string }
  | { readonly what: 'invoke'; readonly client: string; readonly f: string; readonly key: string; readonly value: Json }
  /** Opens and closes a client, and returns an `Inspected`. */
  | { readonly what: 'methods'; readonly node: string }
  /** Returns the SQL statements of an `invoke` that has failed or timed out. */
  | { readonly what: 'statements'; readonly client: string }
  | { readonly what: 'close'; readonly client: string };

/** The result of an `invoke`. `host` is null if the client's own node responded. For the other fields see `Answers`. */
export type Invoked = {
  readonly value: Json;
  readonly host: string | null;
  readonly isNothing?: boolean;
  readonly isAcknowledgement?: boolean;
  readonly mistake?: string;
  readonly bug?: string;
  /** The message of an `Aborted`. */
  readonly aborted?: string;
  readonly statements?: readonly SqlStatement[];
};

/** The names of a client's methods, or the bug that keeps `client` from creating one. */
export type Inspected = { readonly methods: readonly string[] } | { readonly bug: string };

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
  const system = checkInput('ServerSystem', given, { subject: `the definition in ${config.module ?? given.name}` });
  watchSettingsOf(system, settingsWatcher(system.name));
  return sendingRemarks(system.name, executing(system, config, control, ownClientsOf(given, config)));
}

/** It keeps the open clients by name. */
function executing(
  system: ServerSystem,
  { places, settings, module = system.name }: CallsConfig,
  control: Orders,
  own: OwnClients | null,
): (call: Call) => Promise<unknown> {
  const outside = answerOutside(system);
  const parts = partsOf(system, places, settings, (needed) => (typeof needed === 'function' ? { port: 80 } : needed));
  const nodes = parts[0]?.server.nodes ?? [];
  const clients = new Map<string, ServerClient>();
  const feeds = system.workloads.includes('feed') ? new FeedStreams() : null;
  const clientOf = (node: ServerNode) => (own?.replacesClient === true ? {} : system.client(node));
  const open = (node: ServerNode) => feeds?.open(() => clientOf(node)) ?? clientOf(node);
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
          warnOnce(`"ready" in ${module} returned false, which counts as ready: throw while the node is not`);
        return null;
      }
      case 'status':
        return (await partOf(call.node).runs.status?.(nodeOf(call.node), statusCommands(call.node))) ?? {};
      case 'time':
        return clockOffset(system, nodeOf(call.node));
      case 'invariant':
        return invariantAt(system, nodeOf(call.node), module);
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
        if (call.resets === true) await system.reset?.(nodes);
        await system.setup?.(nodes);
        return (await own?.setUp(nodes), null);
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
        return outside.disturb(call.service, call.troubles);
      case 'open':
        clients.set(call.client, await open(nodeOf(call.node)));
        await own?.open(call.client, nodeOf(call.node));
        return clients.get(call.client)?.takeStatements === undefined ? null : true;
      case 'idle-time':
        return performance.eventLoopUtilization().idle;
      case 'statements':
        return clients.get(call.client)?.takeStatements?.() ?? [];
      case 'methods':
        return inspectClient(clientOf, own, nodeOf(call.node));
      case 'invoke':
        if (own?.has(call.f) === true) return invokeOwn(own, call);
        return invoke(
          feeds?.receiver(clients.get(call.client), call.f) ?? clients.get(call.client),
          call,
          system.dataTypes !== undefined,
        );
      case 'close': {
        const client = clients.get(call.client);
        clients.delete(call.client);
        feeds?.close(client);
        await own?.close(call.client);
        return (await client?.close?.(), null);
      }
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
    if (action?.check !== undefined && typeof result !== 'string')
      warnOnce(`"request" of the fault ${name} returned no text, so its "check" gets an empty one`);
    return { text: typeof result === 'string' ? result : '' };
  } catch (thrown) {
    if (isViolation(thrown)) return { violation: reasonOf(thrown) };
    if (!isBug(thrown)) throw thrown;
    return { bug: reasonOf(thrown) };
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

async function inspectClient(
  open: ServerSystem['client'],
  own: OwnClients | null,
  node: ServerNode,
): Promise<Inspected> {
  try {
    const client = await open(node);
    const methods = methodsOf(client);
    await client.close?.();
    return { methods: [...methods, ...((await own?.inspect(node)) ?? [])] };
  } catch (thrown) {
    if (!isBug(thrown) && !isMistake(thrown)) throw thrown;
    return { bug: reasonOf(thrown) };
  }
}

/** The names of a client's methods, including inherited ones. */
function methodsOf(client: object): readonly string[] {
  const names = new Set<string>();
  for (let level: object | null = client; level !== null && level !== Object.prototype;) {
    for (const name of Object.getOwnPropertyNames(level)) names.add(name);
    level = Object.getPrototypeOf(level) as object | null;
  }
  return [...names].filter((name) => typeof (client as Readonly<Record<string, unknown>>)[name] === 'function');
}

/** The error's message with its cause, since `fetch failed` alone says nothing. */
function reasonOf(thrown: unknown): string {
  const cause = thrown instanceof Error ? thrown.cause : undefined;
  return cause === undefined ? messageOf(thrown) : `${messageOf(thrown)} (${messageOf(cause)})`;
}

const nothing = { value: null, host: null };

async function invoke(
  client: ServerClient | undefined,
  { f, key, value }: Extract<Call, { what: 'invoke' }>,
  hasDataTypes: boolean,
): Promise<Invoked> {
  if (client === undefined) throw new Error('the client was closed');
  const methods = client as Readonly<Record<string, ((...given: readonly Json[]) => unknown) | undefined>>;
  const isOwn = f === 'final' && client.final !== undefined;
  const method = methods[f === 'final' && !isOwn ? 'read' : f];
  if (typeof method !== 'function')
    return { ...nothing, mistake: `the workload calls "${f}", but the clients have no such method` };
  const hasArguments = f === 'cas' || (hasDataTypes && isList(value) && dataTypeOf(key) !== undefined);
  // Transactions and transfers have no key.
  const given = key === '' ? [value] : hasArguments ? [key, ...(value as readonly Json[])] : [key, value];
  let answer: unknown;
  try {
    answer = await method.call(client, ...given);
  } catch (thrown) {
    if (thrown instanceof Error && 'replacesClient' in thrown)
      return { ...nothing, aborted: reasonOf(thrown), statements: client.takeStatements?.() ?? [] };
    return clientErrorIn(thrown);
  }
  const mistake = mistakeIn(f, answer);
  if (mistake !== null) return { ...nothing, mistake };
  const doubt = doubtAbout(f, answer);
  if (doubt !== null) warnOnce(`the client's "${f}" returned ${doubt}`, `client ${f}`);
  const host = isOwn ? null : (client.host?.() ?? null);
  const statements = client.takeStatements?.();
  return {
    value: (answer ?? null) as Json,
    host,
    ...(statements && { statements }),
    ...(answer === undefined ? { isNothing: true } : isAcknowledgement(f, answer) && { isAcknowledgement: true }),
  };
}

async function invokeOwn(own: OwnClients, call: Extract<Call, { what: 'invoke' }>): Promise<Invoked> {
  let answer: unknown;
  try {
    answer = await own.invoke(call);
  } catch (thrown) {
    return clientErrorIn(thrown);
  }
  if (answer === undefined) return { ...nothing, isNothing: true };
  const found = nonDataIn(answer);
  return found === null
    ? { value: answer as Json, host: null }
    : { ...nothing, mistake: `"${call.f}" returned ${found}` };
}

/** Throws the error again unless the client's own code has caused it. */
function clientErrorIn(thrown: unknown): Invoked {
  const reason = reasonOf(thrown);
  if (isMistake(thrown)) return { ...nothing, mistake: reason };
  if (!isBug(thrown) && !asksItself(reason)) throw thrown;
  return { ...nothing, bug: reason };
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
