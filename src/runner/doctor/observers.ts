/** Checks the functions through which Clew observes nodes: `status`, `time`, `invariant`, and those that compare replicas. */

import { constantDigest, DigestChanges, storesData } from '../watch/replication/digest-changes.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { definitionAt } from '../../definitions/roles.ts';
import { canonical, fieldsOf, formatValue, isList, isObject, type Fields } from '../../core/json.ts';
import { isLeading } from '../../core/roles.ts';
import { isClaimed } from '../resolve/claims.ts';
import { checkReplicas } from '../execute/ending/compare-replicas.ts';
import type { CallResult, MachineGroup, Session } from './session.ts';
import { failed, passed, seconds, skipped, warning, type Step } from './steps.ts';

const hasStatus = ({ system }: Session, { nodes: [node = ''], isNeeded }: MachineGroup): boolean =>
  !isNeeded && definitionAt(system, node).status !== undefined;

const statusIn = (result: CallResult): Fields => ('value' in result ? fieldsOf(result.value) : {});

/** The shards that a node leads. Without shards, a leader has one. */
export async function shardsLedBy(session: Session, node: NodeId): Promise<readonly string[]> {
  const { leads, role } = statusIn(await session.callDefinition('status', node));
  if (leads !== undefined && isList(leads)) return leads.map(canonical);
  return isLeading(role) ? [''] : [];
}

export async function checkStatus(session: Session): Promise<readonly Step[]> {
  const groups = session.groups().filter((group) => hasStatus(session, group));
  if (groups.length === 0)
    return [skipped('status', 'the definition has no "status", so no fault can aim at a leader')];
  // Nodes may be ready before their first election.
  const isPassed = ({ status }: Step): boolean => status === 'passed';
  return Promise.all(
    groups.map((group) => session.poll(session.recoveryMs, () => statusStep(session, group), isPassed)),
  );
}

async function statusStep(session: Session, { name: group, nodes, hasClients }: MachineGroup): Promise<Step> {
  const fix = (advice: string) => ({ field: 'status', group, advice });
  const example = fix("return { role: 'leader' } at the node that leads, and { role: 'follower' } at the others");
  const statuses = new Map<NodeId, Fields>();
  for (const node of nodes) {
    const result = await session.callDefinition('status', node);
    if ('error' in result) return failed('status', `"status" throws at ${node}: ${result.error}`, example);
    if (!isObject(result.value))
      return failed('status', `"status" returned ${formatValue(result.value)} at ${node}`, example);
    const status = statusIn(result);
    const text = ['term', 'applied'].find((name) => typeof status[name] === 'string');
    if (text !== undefined)
      return failed('status', `"${text}" is a string at ${node}`, fix(`write "${text}: Number(…)"`));
    statuses.set(node, status);
  }
  const all = [...statuses.values()];
  if (all.some(({ leads }) => leads !== undefined)) {
    const leading = [...statuses].flatMap(([node, { leads = null }]) =>
      isList(leads) && leads.length > 0 ? node : [],
    );
    return leading.length > 0
      ? passed('status', `shards are led by ${leading.join(', ')}`)
      : failed(
          'status',
          'no node leads a shard',
          fix("return { leads: ['shard1'] }, with the shards that the node leads"),
        );
  }
  if (all.every(({ role }) => role === undefined))
    return passed('status', `${nodes.join(', ')} responded, without a "role"`);
  const leaders = nodes.filter((node) => isLeading(statuses.get(node)?.['role']));
  if (leaders.length === 1) return passed('status', `${leaders.join()} leads`);
  if (leaders.length > 1) {
    const advice =
      'check that the nodes form one cluster, and that each is asked at its own node.host. For shards, return "leads"';
    return warning('status', `${leaders.join(', ')} all say that they lead`, fix(advice));
  }
  // A role of replicas has its leader in another role.
  for (const other of hasClients ? session.run.plan.nodes.filter((node) => !nodes.includes(node)) : [])
    if ((await shardsLedBy(session, other)).length > 0) return passed('status', `${other} leads ${nodes.join(', ')}`);
  // Equal roles may be those of a system without leaders.
  const roles = [...new Set(all.map(({ role = null }) => JSON.stringify(role)))];
  const detail = `no node reports the role "leader" or "primary", only ${roles.join(', ')}`;
  return (roles.length > 1 ? failed : warning)('status', detail, example);
}

/** More than any delay of a response, and less than a time zone. */
const skewMaxMs = 60_000;

export async function checkFunctions(session: Session): Promise<readonly Step[]> {
  const nodes = session.groups().flatMap((group) => (group.isNeeded ? [] : group.nodes));
  const advice = {
    time: "return the server's clock in milliseconds since 1970",
    invariant: 'return nothing while all is well, at the nodes of every role',
  };
  const check = async (field: keyof typeof advice): Promise<Step> => {
    for (const node of nodes) {
      const result = await session.poll(
        session.recoveryMs,
        () => session.callDefinition(field, node),
        (one) => 'value' in one,
      );
      const wrong = (problem: string) =>
        failed('functions', `at ${node}, "${field}" ${problem}`, { field, advice: advice[field] });
      if ('error' in result) return wrong(`throws: ${result.error}`);
      const { value } = result;
      if (field === 'invariant' && value !== null) return wrong(`returned ${formatValue(value)} without any fault`);
      if (field === 'time' && !Number.isFinite(value)) return wrong('returned no number');
      if (field === 'time' && Math.abs(Number(value)) > skewMaxMs) return wrong(`is off by ${seconds(Number(value))}`);
    }
    return passed('functions', `"${field}" works at each node`);
  };
  return Promise.all(
    (['time', 'invariant'] as const).filter((field) => session.system[field] !== undefined).map(check),
  );
}

/** Call it before any update, and its result after some. */
export async function watchDigests(session: Session): Promise<() => Promise<readonly Step[]>> {
  const { system, cluster, history } = session;
  const nodes = session
    .groups()
    .flatMap((group) => (group.isNeeded || system.replicaDigest === undefined ? [] : group.nodes));
  const changes = new DigestChanges();
  const sample = () => changes.sample(cluster, nodes);
  await sample();
  return async () => {
    if (nodes.length === 0 || !history.some((one) => storesData(session.run.underTest.workload, one))) return [];
    await sample();
    await session.poll(session.recoveryMs, sample, () => !changes.isConstant);
    const { problem, advice } = constantDigest;
    return changes.isConstant ? [failed('replicas', problem, { field: 'replicaDigest', advice })] : [];
  };
}

export async function checkAgreement({ run, system }: Session): Promise<Step> {
  const verdict = await checkReplicas(run);
  const [problem] = (verdict.checks ?? []).flatMap((check) => (check.status === 'failed' ? check.reason : []));
  const detail = problem ?? verdict.reason ?? verdict.summary ?? '';
  if (verdict.isApplicable === false) return skipped('replicas', `replicas-agree: ${detail}`);
  if (verdict.valid === true && verdict.isChecked !== false && problem === undefined) return passed('replicas', detail);
  const advice =
    system.replicaDigest === undefined
      ? 'check that the nodes form one cluster. If standbys refuse reads, write "replicaDigest: async (node) => …" with a checksum of the node\'s own data'
      : 'check that the nodes form one cluster, and return only what all replicas have in common';
  return (isClaimed(system, 'replicas-agree') ? failed : warning)('replicas', detail, {
    field: 'replicaDigest',
    advice,
  });
}
