/** The configuration store with one known bug each. */

import { Config } from '../../machines/config.ts';
import type { Command } from '../../machines/machine.ts';
import type { Json, Request, Response } from '../../../src/definitions/protocol.ts';
import type { MachineMutant } from '../on-any-order.ts';

class DeletionCompacted extends Config {
  protected override compact(to: number): void {
    super.compact(to);
    if (this.changes.get(to)?.[2] === null) this.changes.delete(to);
  }
}

class CompactedInSilence extends Config {
  protected override watch(prefix: string, from: number): Json {
    return super.watch(prefix, Math.max(from, this.oldest));
  }
}

class RestoredInSilence extends Config {
  override restore(saved: Json): void {
    super.restore(saved);
    this.changes.clear();
  }
}

class OwnRevision extends Config {
  override restore(saved: Json): void {
    super.restore(saved);
    this.revision = this.oldest + this.changes.size - 2;
  }
}

class LaggingReplica extends Config {
  protected override watch(prefix: string, from: number): Json {
    return super.watch(prefix, from > this.revision + 1 ? Math.max(1, this.revision) : from);
  }
}

class LocalReads extends Config {
  override isLocal({ f }: Request): boolean {
    return this.isQuery({ f });
  }
}

class MoreThanFits extends Config {
  protected override watch(prefix: string, from: number): Json {
    const response = super.watch(prefix, from);
    const { changes } = (response ?? {}) as { readonly changes?: Json };
    return changes === undefined ? response : { changes, next: this.revision + 1 };
  }
}

class NotifiesBeforeCommit extends Config {
  #pending: Request | null = null;

  /** A machine first sees a request here, and only on the replica that the client contacted. */
  override problem(request: Request): string | null {
    const problem = super.problem(request);
    if (problem === null && request.f === 'put') this.#pending = request;
    return problem;
  }

  protected override watch(prefix: string, from: number): Json {
    const { key = '', value = null } = this.#pending ?? {};
    const isNews = this.#pending !== null && from === this.revision + 1 && key.startsWith(prefix);
    return isNews ? { changes: [[from, key, value]], next: from + 1 } : super.watch(prefix, from);
  }

  override apply(command: Command): Response | null {
    if (!this.isQuery(command)) this.#pending = null;
    return super.apply(command);
  }
}

export const mutants: readonly MachineMutant[] = [
  {
    name: 'deletion-compacted',
    broken: 'Compaction to a revision that deleted a key forgets that revision, too.',
    source: 'etcd-io/etcd 18089 and 19179',
    faults: [],
    killedBy: 'watch',
    machine: DeletionCompacted,
  },
  {
    name: 'compacted-in-silence',
    broken: 'A watcher that requests compacted revisions silently gets only the remaining ones.',
    source: 'etcd-io/etcd 8668, where clients had to go on in some way',
    faults: [],
    killedBy: 'watch',
    machine: CompactedInSilence,
  },
  {
    name: 'restored-in-silence',
    broken: 'A replica that got its state as a snapshot does not send watchers the changes that it skipped.',
    source: 'etcd-io/etcd 8411',
    faults: ['kill'],
    killedBy: 'watch',
    machine: RestoredInSilence,
  },
  {
    name: 'own-revision',
    broken: 'After a restart, a replica counts revisions from the changes that it finds on its disk.',
    source: 'etcd-io/etcd 13766, where replicas had different revisions after a crash',
    faults: ['kill'],
    killedBy: 'watch',
    machine: OwnRevision,
  },
  {
    name: 'lagging-replica',
    broken: 'A replica that lags behind a watcher sends its own last change, which the watcher has already seen.',
    source: 'etcd-io/etcd 19487',
    faults: [],
    killedBy: 'watch',
    machine: LaggingReplica,
  },
  {
    name: 'more-than-fits',
    broken:
      'When the changes do not fit into one response, the watcher is told to resume after the newest, and misses those between.',
    source: 'common where the size of responses was limited later',
    faults: [],
    killedBy: 'watch',
    machine: MoreThanFits,
  },
  {
    name: 'local-reads',
    broken: 'Any replica answers reads from its own state.',
    source: 'Jepsen, etcd 0.4.1 and Consul (2014)',
    faults: [],
    killedBy: 'watch',
    machine: LocalReads,
  },
  {
    name: 'told-before-commit',
    broken: 'The leader sends a change to its watchers before the change is committed.',
    source: 'etcd, API guarantees: watchers get durable changes only',
    faults: [],
    killedBy: 'watch',
    machine: NotifiesBeforeCommit,
  },
];
