/** Lock services with one known bug each. */

import type { Command, Lease } from '../../machines/machine.ts';
import { Locks } from '../../machines/locks.ts';
import type { SemaphoreState, Waiting } from '../../machines/semaphores.ts';
import { Sessions } from '../../parts/sessions.ts';
import type { Env, Json, NotPlanted, Request } from '../../../src/definitions/protocol.ts';
import type { MachineMutant } from '../on-any-order.ts';

class Unfenced extends Locks {
  protected override mayWrite(): boolean {
    return true;
  }
}

class SameToken extends Locks {
  protected override woken(state: SemaphoreState, request: Waiting): SemaphoreState {
    const token = Math.max(1, state.token);
    return { ...super.woken({ ...state, token: token - 1 }, request), token };
  }
}

class AnyoneReleases extends Locks {
  protected override isHolder(): boolean {
    return true;
  }
}

class RenewedInVain extends Locks {
  protected override renewed(state: SemaphoreState): SemaphoreState {
    return state;
  }
}

class ImpatientWaiters extends Locks {
  protected override leasesOf(key: string, state: SemaphoreState): readonly Lease[] {
    const requested = state.waiting.map(({ leaseMs }) => leaseMs);
    return super.leasesOf(key, state).map((lease) => ({ ...lease, forMs: Math.min(lease.forMs, ...requested) }));
  }
}

class EndsTheNext extends Locks {
  protected override isOver(): boolean {
    return true;
  }
}

class ForgetsHolders extends Locks {
  override save(): Json {
    const [locks, guarded] = super.save() as readonly [readonly (readonly [string, SemaphoreState])[], Json];
    const forgotten = locks.map(([key, state]) => [key, { ...state, holders: [], waiting: [] }]);
    return [forgotten, guarded];
  }
}

/** Leases are measured by a clock that may jump. */
const byWallClock = (env: Env<never>): typeof Sessions =>
  class extends Sessions {
    override apply(command: Command): void {
      super.apply(command, env.wallNow());
    }

    override expired(_now: number, active: number): readonly Request[] {
      return super.expired(env.wallNow(), active);
    }

    override lapsed(): readonly Request[] {
      return super.lapsed(env.wallNow());
    }
  };

export const mutants: readonly MachineMutant[] = [
  {
    name: 'unfenced',
    broken: 'The guarded value accepts writes with any token, even from clients that have lost the lock.',
    source: 'Kleppmann, How to do distributed locking (2016)',
    faults: [],
    killedBy: 'linearizable',
    machine: Unfenced,
  },
  {
    name: 'same-token',
    broken: 'The next holder gets the same token as the one before.',
    source: 'Kleppmann (2016), on locks whose random values can’t be compared',
    faults: [],
    killedBy: 'holders',
    machine: SameToken,
  },
  {
    name: 'anyone-releases',
    broken: 'Any client can release or renew the lock, even with the token of an earlier holder.',
    source: 'Redis, Distributed Locks with Redis: a lock that is deleted without a look at its value',
    faults: [],
    killedBy: 'holders',
    machine: AnyoneReleases,
  },
  {
    name: 'renewed-in-vain',
    broken: 'A renewal is acknowledged but does not extend the lease.',
    source: 'common in services that renew the record and not its timer',
    faults: [],
    killedBy: 'holders',
    machine: RenewedInVain,
  },
  {
    name: 'impatient-waiters',
    broken: "A lease expires after the duration that a waiter has requested, instead of the holder's.",
    source: 'a sketch that compares the age of a lock with the timeout of the requesting client',
    faults: [],
    killedBy: 'holders',
    machine: ImpatientWaiters,
  },
  {
    name: 'ends-the-next',
    broken: 'The end of a lease frees the lock, though it was renewed or has another holder by then.',
    source: 'Kleppmann (2016), on requests that are delayed',
    faults: [],
    killedBy: 'holders',
    machine: EndsTheNext,
  },
  {
    name: 'wall-clock',
    broken: 'The leader measures leases by its wall clock.',
    source: 'Kleppmann (2016), on Redis, whose keys expire by gettimeofday; a sketch that compares times of day',
    faults: ['clock'],
    killedBy: 'holders',
    sessions: byWallClock,
  },
  {
    name: 'forgets-holders',
    broken: 'Snapshots and checkpoints do not contain who holds the locks.',
    source: 'locks that are gone after a restart; found in two-phase commit, too',
    faults: ['kill'],
    killedBy: 'holders',
    machine: ForgetsHolders,
  },
];

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'A client gets the lock though its lease has ended while it waited.',
    source: 'Kingsbury, Jepsen: etcd 3.4.3 (2020)',
    why: 'A lease begins when the lock is given. A client that waits gets an error when its session expires.',
  },
];
