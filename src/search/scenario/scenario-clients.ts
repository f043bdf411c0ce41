/**
 * The clients of a scenario. Each performs one operation at a time, and all are recorded in a history. An operation
 * with an unknown outcome stays open, and its client continues as a new process.
 */

import type { AnyPromises } from '../../definitions/operations/promises.ts';
import type { ClientOperation, Json, NodeId, Request } from '../../definitions/protocol.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import type { Cluster, Connection } from '../../cluster/cluster.ts';
import type { Operation } from '../../history/operation.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { recorder } from '../../runner/execute/recorder.ts';
import { attempt, type Outcome } from './attempt.ts';
import type { Asking, ScenarioClient } from './client-api.ts';
import { callText } from '../../workloads/service/call-text.ts';
import { millisecondsOf } from './duration.ts';
import { firstOf, ownAsking, withOwnCalls } from './own-calls.ts';
import type { NodeChoice, ScenarioContext } from './context.ts';
import { scenarioOperation, operationText, type ScenarioOperation } from './scenario-operation.ts';
import type { CompactHistory } from '../../history/compact-history.ts';

export interface Clients {
  client(name: string): ScenarioClient;
  /** Opens a session with the system, in which a command may be sent again. */
  session(name: string): Promise<ScenarioClient>;
  /** A client that is not busy. */
  anyone(): ScenarioClient;
  readonly history: CompactHistory;
  /** Replaces process numbers in `text` with client names. */
  withNames(text: string): string;
}

interface ClientState {
  readonly name: string;
  process: number;
  context: Json;
  session: { readonly id: number; sequence: number } | null;
  /** The invocation of an operation whose outcome is not final. */
  open: Operation | null;
  /** Whether a request is in flight. */
  isBusy: boolean;
}

/** Connections stay open, one for each client at each node. */
function connecting(cluster: Cluster): (name: string) => (node: NodeId) => Connection {
  const connections = new Map<string, Connection>();
  return (name) => (node) => {
    const line = `${name} ${node}`;
    return connections.getOrInsertComputed(line, () => cluster.connect(node, name));
  };
}

/** The first node that an unbound client tries: the current leader, if there is one. */
function firstTarget(context: ScenarioContext): NodeId {
  const up = context.ids.filter((id) => context.condition(id) !== 'down');
  const leaders = up.filter((id) => context.view(id).leads);
  const [newest] = leaders.sort((a, b) => (context.view(b).term ?? 0) - (context.view(a).term ?? 0));
  return newest ?? up[0] ?? context.ids[0] ?? '';
}

/**
 * Signs requests for Byzantine systems. The client trusts the one node that it asks, but other nodes verify the
 * signature.
 */
const signed = (cluster: Cluster, request: Request): Request =>
  cluster.traitorsMax === null
    ? request
    : { ...request, signature: cluster.sign(String(request.session), { ...request }) };

/** Finds clients by their names, and makes those that are new. */
function clientStates(context: ScenarioContext, nextProcess: () => number): (name: string) => ClientState {
  const states = new Map<string, ClientState>();
  return (name) => {
    if (context.machines.includes(name)) throw new UsageError(`"${name}" is a node: give the client another name`);
    let known = states.get(name);
    if (known === undefined) {
      // Where nodes are not trusted, clients name their sessions themselves.
      const session = context.cluster.traitorsMax === null ? null : { id: states.size + 1, sequence: 0 };
      known = { name, process: nextProcess(), context: null, session, open: null, isBusy: false };
      states.set(name, known);
    }
    return known;
  };
}

/** Shorthands for the common operations. */
const storeMethods = (ask: Asking['ask']): Omit<Asking, 'ask'> => ({
  read: (key) => ask('read', key),
  write: (key, value) => ask('write', key, value),
  cas: (key, from, to) => ask('cas', key, [from, to]),
  append: (key, value) => ask('append', key, value),
});

/** Opens a session, and returns its id. */
async function openSession(
  context: ScenarioContext,
  connect: (node: NodeId) => Connection,
  name: string,
): Promise<number> {
  context.protocol('t.session');
  context.write(name, '?', 'open-session');
  const route = { only: null, first: firstTarget(context), timeoutMs: context.timeoutMs };
  const outcome = await attempt(context, connect, { f: 'open-session' }, route);
  const id = outcome.kind === 'acknowledged' ? Number(outcome.value) : NaN;
  const why = outcome.kind === 'acknowledged' ? 'its number is none' : outcome.error;
  context.claim(`${name} opens a session`, Number.isNaN(id) ? why : null);
  return id;
}

/** Null if the outcome is unknown. `response` is what a service's own operation returned. */
function completionOf(outcome: Outcome, response: Json, value: Json) {
  if (response !== null) return { type: 'ok', value: response } as const;
  if (outcome.kind === 'acknowledged') return { type: 'ok', value: outcome.value, node: outcome.node } as const;
  return outcome.kind === 'refused' ? ({ type: 'fail', value, error: outcome.error } as const) : null;
}

/** Throws a UsageError unless the client can call `f` now. */
function checkCall(context: ScenarioContext, who: ClientState, f: string): void {
  const methods = context.cluster.clients?.methods;
  if (methods !== undefined && !methods.has(f)) {
    throw unknownName(`method of the clients of ${context.system}`, f, [...methods]);
  }
  if (who.isBusy) throw new UsageError(`${who.name} still waits for a response: use another client, or wait for it`);
}

/** Uses the next number of the client's session, if the request needs one. */
function protocolRequest(
  { cluster, idiom }: ScenarioContext,
  { session, context }: ClientState,
  operation: ClientOperation,
) {
  const isNumbered = session !== null && (operation.f !== 'read' || cluster.traitorsMax !== null);
  const numbered = isNumbered ? { session: session.id, sequence: ++session.sequence } : {};
  return signed(cluster, { ...idiom.dialect.request(operation, context), ...numbered });
}

/** `promises` is given for a service with its own operations. */
export function scenarioClients(context: ScenarioContext, promises?: AnyPromises): Clients {
  const { cluster, idiom, timeoutMs: defaultTimeoutMs } = context;
  /** By the number of the process. */
  const names: string[] = [];
  const connectAs = connecting(cluster);
  const log = recorder(() => undefined);
  let processes = 0;
  const stateOf = clientStates(context, () => processes++);
  const nowNs = (): number => Math.round(context.nowMs() * 1e6);

  const defaultKey = promises === undefined ? undefined : firstOf(promises);
  let callCount = 0;

  const begin = (
    who: ClientState,
    operation: ClientOperation,
    bound: NodeId | null,
    timeoutMs: number,
  ): ScenarioOperation => {
    checkCall(context, who, operation.f);
    if (who.open !== null) {
      const { value } = who.open;
      log.complete(who.open, { type: 'info', value, error: 'no answer' }, nowNs());
      who.process = processes++;
    }
    const { f, key } = operation;
    const own = ownAsking(promises, operation, who.name, ++callCount);
    const value = own?.value ?? operation.value;
    const isCommand = f !== 'read';
    const request = own?.request ?? protocolRequest(context, who, operation);
    names[who.process] = who.name;
    const invocation = {
      type: 'invoke',
      process: who.process,
      time: nowNs(),
      f,
      value,
      ...omitUndefined({ key }),
    } as const;
    const invoked = log.invoke(invocation, nowNs(), bound ?? undefined);
    who.open = invoked;
    let underWay = 0;

    const send = async (node: NodeChoice | null): Promise<Outcome> => {
      who.isBusy = true;
      underWay++;
      const only = node === null ? bound : context.idOf(node);
      const outcome = await attempt(context, connectAs(who.name), request, {
        only,
        first: firstTarget(context),
        timeoutMs,
      });
      underWay--;
      who.isBusy = underWay > 0;
      if (own !== null) return own.outcome(outcome);
      if (outcome.kind !== 'acknowledged') return outcome;
      const { value: result, context: next } = idiom.dialect.understood(operation, outcome.value, who.context);
      who.context = next;
      return { ...outcome, value: result };
    };
    const known = (outcome: Outcome): void => {
      if (who.open !== invoked) return;
      who.open = null;
      const completion = completionOf(outcome, own?.heard() ?? null, value);
      if (completion !== null) log.complete(invoked, completion, nowNs());
    };
    const displayed = own === null ? operation : { f: callText(f, own.args), value: null };
    const text = operationText(displayed);
    context.write(who.name, '?', bound === null ? text : `${text}, at ${bound}`);
    const mayRepeat = !isCommand || who.session !== null;
    return scenarioOperation({ context, client: who.name, operation: displayed, mayRepeat, send, known }, null);
  };

  const apiOf = (who: ClientState, bound: NodeId | null, timeoutMs: number, about = defaultKey): ScenarioClient => {
    const ask = (f: string, key = about, value: Json = null): ScenarioOperation =>
      begin(who, { f, ...(key === undefined ? {} : { key }), value }, bound, timeoutMs);
    const client: ScenarioClient = {
      name: who.name,
      at: (node) => apiOf(who, context.callableIdOf(node), timeoutMs, about),
      within: (timeout) => apiOf(who, bound, millisecondsOf(timeout), about),
      ...storeMethods(ask),
      ask,
    };
    return withOwnCalls(promises, client, (name) => apiOf(who, bound, timeoutMs, name), context.claim);
  };
  const client = (name: string): ScenarioClient => apiOf(stateOf(name), null, defaultTimeoutMs);

  return {
    client,
    async session(name) {
      const who = stateOf(name);
      who.session = { id: await openSession(context, connectAs(name), name), sequence: 0 };
      return client(name);
    },
    anyone() {
      for (let number = 1; ; number++) {
        const who = stateOf(`c${number}`);
        if (!who.isBusy) return apiOf(who, null, defaultTimeoutMs);
      }
    },
    history: log.history,
    withNames: (text) => text.replace(/\bprocess (\d+)\b/g, (match, number: string) => names[Number(number)] ?? match),
  };
}
