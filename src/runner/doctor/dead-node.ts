/** Finds the functions of a definition that ignore their node: they work just as well when it is dead. */

import type { NodeId } from '../../definitions/protocol.ts';
import { definitionAt } from '../../definitions/roles.ts';
import { equal, fieldsOf } from '../../core/json.ts';
import { isOk, resultOf, type CallResult, type MachineGroup, type Session } from './session.ts';
import { warning, type Step } from './steps.ts';

const observers = ['status', 'time', 'invariant', 'replicaDigest'] as const;
type Observer = (typeof observers)[number];

/** Long enough for each client to have had a few turns. */
const loadMs = 2000;

const observe = (session: Session, field: Observer, node: NodeId): Promise<CallResult> =>
  field === 'replicaDigest' ? resultOf(session.cluster.replicaDigest?.(node)) : session.callDefinition(field, node);

/** A function may catch its error, and return null or a role such as `down`. */
function looksAlive(field: Observer, before: CallResult | undefined, after: CallResult): boolean {
  if (before === undefined || 'error' in before || 'error' in after) return false;
  if (field === 'invariant') return after.value === null;
  if (field !== 'status') return after.value !== null;
  const { role } = fieldsOf(after.value);
  return role !== undefined && equal(role, fieldsOf(before.value)['role'] ?? null);
}

async function checkClient(session: Session, node: NodeId): Promise<readonly Step[]> {
  const { plan, underTest, supports } = session.run;
  if (!supports.observeService || !plan.nodes.includes(node)) return [];
  const calls = await session.load(loadMs, () => false);
  // Other methods, such as `assign`, may need no server. A client with `host` says where it went.
  const served = calls.find(
    (call) =>
      call.node === node &&
      isOk(call) &&
      (call.completion.node ?? node) === node &&
      (session.changesData(call.invocation) || underTest.workload.reads?.isRead(call.invocation) === true),
  );
  if (served === undefined) return [];
  return [
    warning('kill', `"${served.invocation.f}" still succeeds for the client of the killed ${node}`, {
      field: session.system.promises === undefined ? 'client' : 'operations',
      advice:
        'connect to node.host, or no test sees what a node serves while it is cut off. If the library chooses the server, add the method "host"',
    }),
  ];
}

/** Call it while the node runs, and its result once the node is dead. */
export async function watchFunctions(session: Session, group: MachineGroup, node: NodeId) {
  const definition = { ...session.system, ...definitionAt(session.system, node) };
  const fields = group.isNeeded ? [] : observers.filter((field) => typeof definition[field] === 'function');
  const observeAll = () => Promise.all(fields.map((field) => observe(session, field, node)));
  const before = await observeAll();
  return async (): Promise<readonly Step[]> => {
    const [after, ofClient] = await Promise.all([observeAll(), checkClient(session, node)]);
    const alive = fields.filter((field, i) => looksAlive(field, before[i], after[i] as CallResult));
    const advice = 'ask the server at node.host, and let errors through';
    return [
      ...ofClient,
      ...alive.map((field) =>
        warning('kill', `"${field}" still responds for the killed ${node}`, { field, group: group.name, advice }),
      ),
    ];
  };
}
