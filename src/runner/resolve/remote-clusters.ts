/** The clusters on other machines: `ssh`, `existing` and `kubernetes`. Their hosts come only from the user, never from a stored run. */

import { definitionsOf } from '../../definitions/roles.ts';
import type { Definition } from '../../definitions/definition.ts';
import { runsAlready, type ClusterKind } from '../../cluster/cluster.ts';
import type { NamedHosts } from '../../cluster/ssh/hosts.ts';
import { UsageError } from '../../core/errors.ts';

export const isRemote = (kind: ClusterKind | 'auto' | undefined): boolean =>
  kind === 'ssh' || kind === 'existing' || kind === 'kubernetes';

/** Checks that `--hosts` and `--ssh-config` fit the cluster. Undefined for a cluster without hosts. */
export function namedHosts(
  kind: ClusterKind | 'auto',
  { hosts = [], sshConfig }: Partial<NamedHosts>,
): NamedHosts | undefined {
  if (sshConfig !== undefined && kind !== 'ssh') throw new UsageError('--ssh-config goes with --cluster ssh');
  if (kind !== 'ssh' && kind !== 'existing') {
    if (hosts.length === 0) return undefined;
    throw new UsageError('--hosts goes with --cluster ssh or --cluster existing');
  }
  if (hosts.length === 0)
    throw new UsageError(`the cluster ${kind} needs --hosts: Clew connects only to hosts that you name`);
  return { hosts, ...(sshConfig === undefined ? {} : { sshConfig }) };
}

/** Why the system can't be tested on this cluster; null if it can. */
function whyNot(system: Definition, kind: ClusterKind): string | null {
  if (system.systemKind === 'protocol') return kind === 'ssh' ? null : 'it is a protocol, which Clew has to start';
  if (system.needs !== undefined) return 'the servers in its "needs" run only on this machine';
  const definitions = definitionsOf(system);
  if (kind === 'kubernetes') {
    if ((system.roles ?? system.compose) !== undefined)
      return 'each selected pod is a node, so it can have no roles and no compose project';
  } else if (definitions.some(({ ready, port }) => ready === undefined && port === undefined))
    return 'it needs "ready" or "port"';
  if (runsAlready(kind))
    return typeof system.reset === 'function'
      ? null
      : 'it needs "reset", a function that removes what earlier runs have written';
  if (system.promises !== undefined || system.isCarried === true) return 'its programs are files of this machine';
  const hasPrograms = definitions.every(
    ({ run, upgrade }) => run !== undefined && (upgrade ?? { run }).run !== undefined,
  );
  return hasPrograms && system.compose === undefined ? null : 'it needs "run", since containers do not run over SSH';
}

/** Throws a UsageError that says why the system can't be tested on this cluster. */
export function checkRemote(system: Definition, kind: ClusterKind): void {
  const why = whyNot(system, kind);
  if (why !== null) throw new UsageError(`${system.name} can't be tested with --cluster ${kind}: ${why}`);
}
