/** Checks the clients of a definition: each method at each node, and what they report when no server responds. */

import type { NodeId } from '../../definitions/protocol.ts';
import { asksItself } from '../../cluster/servers/answers.ts';
import { UsageError } from '../../core/errors.ts';
import { MISMATCH } from '../../history/operation.ts';
import { isOk, type CompletedCall, type Session } from './session.ts';
import { adviceOnSingleCalls, failed, passed, seconds, skipped, warning, type Fix, type Step } from './steps.ts';

const signatures: Readonly<Record<string, string>> = {
  read: 'read(key) returns the value, or null if there is none',
  write: 'write(key, value) resolves once the server has acknowledged it',
  cas: 'cas(key, from, to) has three parameters, and returns true if the value was "from", and false if not',
  append: 'append(key, value) adds the value to the list that "read" returns',
  txn: 'txn(operations) returns the same list, with the values that were read',
};

const methodFix = (method: string): Fix => ({
  field: `client.${method}`,
  advice: signatures[method] ?? `docs/reference/workloads.md says what "${method}" gets and returns`,
});

/** Enough calls for the workload's rarer methods to appear, and for `Answers` to see a pattern. */
const successesMin = 60;
/** A node that refuses this often is taken for a standby. */
const refusalsMin = 3;
const loadMinMs = 10_000;

/** `no-client`: the function `client` has thrown. */
type Outcome = 'ok' | 'refused' | 'error' | 'no-client' | 'not-called';

interface MethodAtNode {
  readonly method: string;
  readonly node: NodeId;
  readonly outcome: Outcome;
  readonly calls: readonly CompletedCall[];
}

const errorOf = (calls: readonly CompletedCall[]): string => calls.at(-1)?.completion.error ?? 'no reason';

function outcomeOf({ errors }: Session, calls: readonly CompletedCall[]): Outcome {
  if (calls.length === 0) return 'not-called';
  if (calls.some((call) => isOk(call) || call.completion.error === MISMATCH)) return 'ok';
  const error = errors.get(errorOf(calls));
  if (error !== undefined) return error.sent ? 'error' : 'no-client';
  return calls.at(-1)?.completion.type === 'info' ? 'error' : 'refused';
}

function tabulate(session: Session, all: readonly CompletedCall[]): readonly MethodAtNode[] {
  return [...Map.groupBy(all, ({ invocation }) => invocation.f)].flatMap(([method, ofMethod]) => {
    // A standby may serve the transactions that only read.
    const updates = ofMethod.filter(({ invocation }) => session.isUpdate(invocation));
    return session.run.plan.nodes.map((node) => {
      const calls = (updates.length > 0 ? updates : ofMethod).filter((call) => call.node === node);
      return { method, node, calls, outcome: outcomeOf(session, calls) };
    });
  });
}

const neverSucceeded = (table: readonly MethodAtNode[]) =>
  [...Map.groupBy(table, ({ method }) => method)].filter(([, row]) => !row.some(({ calls }) => calls.some(isOk)));

export async function checkMethods(session: Session): Promise<readonly Step[]> {
  const { cluster, run } = session;
  const { name, needs = [], compoundOperations = {} } = run.underTest.workload;
  const missing = needs.filter((method) => cluster.clients?.methods.has(method) !== true);
  if (missing.length > 0)
    return missing.map((one) => failed('methods', `the workload ${name} needs the method "${one}"`, methodFix(one)));
  const isSettled = ({ outcome, calls }: MethodAtNode): boolean =>
    outcome === 'ok' || (outcome === 'refused' && calls.length >= refusalsMin);
  const calls = await session.load(Math.max(loadMinMs, session.recoveryMs), (made) => {
    if (made.filter(isOk).length < successesMin) return false;
    const table = tabulate(session, made);
    return table.every(isSettled) && neverSucceeded(table).length === 0;
  });
  const table = tabulate(session, calls);
  const broken = neverSucceeded(table).map(([method, row]) => brokenMethod(session, method, row));
  if (broken.some(({ status }) => status === 'failed')) return broken;
  const problem = (await wrongResults(session)) ?? (await wrongCas(session, calls)) ?? brokenNodes(session, table);
  const called = table.flatMap(({ method }) => compoundOperations[method] ?? method);
  const uncalled = needs.filter((method) => !called.includes(method));
  return [
    ...(problem?.status === 'failed' ? [] : [passed('methods', describeTable(table))]),
    ...(uncalled.length === 0 ? [] : [skipped('methods', `the workload did not get to ${uncalled.join(', ')}`)]),
    ...broken,
    ...(problem === null ? [] : [problem]),
  ];
}

function brokenMethod(session: Session, method: string, row: readonly MethodAtNode[]): Step {
  const { system, run } = session;
  // The refusals of standbys don't say what is wrong at the primary.
  const [cause] = ['error', 'ok', 'no-client', 'refused'].flatMap((one) =>
    row.filter(({ outcome }) => outcome === one),
  );
  const error = errorOf(cause?.calls ?? []);
  const detail = `"${method}" succeeded at no node: ${error}`;
  const field = system.promises === undefined ? `client.${method}` : `operations.${method}`;
  if (asksItself(error))
    return failed('methods', detail, {
      field,
      advice: "connect to node.host: no server runs on the clients' localhost",
    });
  if (session.errors.has(error) && cause?.calls.every((call) => hasTimedOut(session, call)) === true) {
    const advice = 'let it return when the response is complete, or raise "answersWithinS" if the server is that slow';
    return failed('methods', detail, { field, advice });
  }
  if (system.promises !== undefined) {
    const mayFail = cause?.outcome === 'refused' || system.promises.operations[method]?.mayFail === true;
    return (mayFail ? warning : failed)('methods', detail, { field, advice: 'correct its request, or its arguments' });
  }
  const { needs = [], compoundOperations = {} } = run.underTest.workload;
  const parts = compoundOperations[method];
  if (parts !== undefined) {
    const advice = `it calls the methods ${parts.join(', ')}, which docs/reference/workloads.md describes`;
    return failed('methods', detail, { field: 'client', advice });
  }
  const isRequired = method === 'cas' || needs.includes(method);
  const advice = `${methodFix(method).advice}. Tables that it needs are created in "setup"`;
  return (isRequired || cause?.outcome !== 'refused' ? failed : warning)('methods', detail, { field, advice });
}

const hasTimedOut = ({ cluster }: Session, { invocation, completion }: CompletedCall): boolean =>
  (completion.time - invocation.time) / 1e6 >= 0.99 * (cluster.clients?.answersWithinMs ?? Infinity);

/** The mistakes that would end a test. */
async function wrongResults({ cluster }: Session): Promise<Step | null> {
  try {
    await cluster.settle?.();
    return null;
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown;
    return failed('methods', thrown.message, {
      field: 'client',
      advice: 'return values as plain data, as they were written',
    });
  }
}

/** Without faults, nearly every `cas` of the workload expects the right value. Workloads write no negative numbers. */
async function wrongCas(session: Session, calls: readonly CompletedCall[]): Promise<Step | null> {
  const last = calls.findLast((call) => call.invocation.f === 'cas' && isOk(call));
  if (last?.invocation.key === undefined || session.system.promises !== undefined) return null;
  const mismatch = await session.call(last.thread, { f: 'cas', key: last.invocation.key, value: [-1, -2] });
  return isOk(mismatch)
    ? failed('methods', '"cas" did not return false for a value that the key never had', methodFix('cas'))
    : null;
}

function brokenNodes(session: Session, table: readonly MethodAtNode[]): Step | null {
  const repeated = table.filter(({ calls }) => calls.length >= refusalsMin);
  const errors = repeated.filter(({ outcome }) => outcome === 'error');
  const unknown = errors.find(({ calls }) => calls.some(({ invocation }) => session.isUpdate(invocation)));
  const first = unknown ?? errors[0] ?? repeated.find(({ outcome }) => outcome === 'no-client');
  if (first === undefined) return null;
  const { method, outcome, calls } = first;
  const nodes = repeated.flatMap((cell) => (cell.method === method && cell.outcome === outcome ? cell.node : []));
  if (outcome === 'no-client') {
    const advice =
      'that is right for a standby. Nodes that never serve clients belong in a role with "hasClients: false"';
    return warning('methods', `no client connects to ${nodes.join(', ')}: ${errorOf(calls)}`, {
      field: 'client',
      advice,
    });
  }
  const detail = `"${method}" always throws at ${nodes.join(', ')}: ${errorOf(calls)}`;
  return (unknown === undefined ? warning : failed)('methods', detail, {
    field: `client.${method}`,
    advice: `if a standby rejects the call, write "throw new Refused('standby')" for that error, or list its status in "refusedStatuses" of httpRequest. Any other error leaves the outcome unknown`,
  });
}

const verbs: Readonly<Record<Outcome, string>> = {
  ok: 'served',
  refused: 'refused',
  error: 'threw at',
  'no-client': 'had no client for',
  'not-called': 'got no',
};

/** Such as `n1 served read, write; n2, n3 served read, and refused write`. */
function describeTable(table: readonly MethodAtNode[]): string {
  const describeNode = (row: readonly MethodAtNode[]): string =>
    Object.entries(verbs)
      .flatMap(([outcome, verb]) => {
        const methods = row.flatMap((cell) => (cell.outcome === outcome ? cell.method : []));
        return methods.length === 0 ? [] : `${verb} ${methods.toSorted().join(', ')}`;
      })
      .join(', and ');
  const rows = Map.groupBy(table, ({ node }) => node);
  return [...Map.groupBy(rows, ([, row]) => describeNode(row))]
    .map(([text, alike]) => `${alike.map(([node]) => node).join(', ')} ${text}`)
    .join('; ');
}

/** Long enough for a request to reach the paused server's socket. */
const pendingMs = 500;

/** Pauses all nodes, sends an update, and kills them. The cluster is of no use afterwards. */
export async function checkErrors(session: Session): Promise<Step> {
  const { cluster, run } = session;
  const { faults, clock } = cluster;
  const { workload } = run.underTest;
  const lacking = [faults.capabilities.kill, faults.capabilities.pause].find((one) => one !== true);
  if (lacking !== undefined) return skipped('errors', `this cluster can't pause and kill nodes: ${lacking}`);
  const update = workload.updates === undefined ? null : session.drawUpdate();
  if (update === null)
    return skipped(
      'errors',
      `Clew can't make a single update of the workload ${workload.name}${adviceOnSingleCalls(session.run)}`,
    );
  const nodes = session.groups().flatMap((group) => group.nodes);
  const thread = session.servingThread();
  const killAll = () => Promise.all(nodes.map((node) => faults.kill(node)));
  await Promise.all(nodes.map((node) => faults.pause(node)));
  const [pending] = await Promise.all([session.call(thread, update), clock.sleep(pendingMs).then(killAll)]);
  const [key = ''] = run.watchers.keys.used;
  const read = workload.reads?.of(key, run.plan.seed) ?? null;
  const succeeded = [pending, ...(read === null ? [] : [await session.call(thread, read)])].find(isOk);
  if (succeeded !== undefined) {
    const { f } = succeeded.invocation;
    return failed('errors', `"${f}" succeeded while no node was running`, {
      field: `client.${f}`,
      advice: 'await the response of a node, and let errors through: use no cache, and no "catch" that returns a value',
    });
  }
  const { f, type, error = '' } = pending.completion;
  if (type === 'info') return passed('errors', `"${f}" has an unknown outcome when its server dies during the call`);
  if (session.errors.has(error)) return skipped('errors', `the client had no connection to break: ${error}`);
  // Only `sqlClient` records statements, and it knows whether it has sent the commit.
  if (run.statements.has(pending.invocation.index))
    return passed('errors', `"${f}" is refused when its server dies before the commit`);
  return warning('errors', `"${f}" threw Refused when its server hung for ${seconds(pendingMs)} and died: ${error}`, {
    field: `client.${f}`,
    advice:
      'that is right only if the update, or the commit of its transaction, was never sent. Otherwise rethrow the error, or tests raise false alarms',
  });
}
