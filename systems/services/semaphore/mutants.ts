/** Semaphore services with one known bug each. */

import type { Lease } from '../../machines/machine.ts';
import { Semaphores, type Holder, type SemaphoreState, type Waiting } from '../../machines/semaphores.ts';
import type { MachineMutant } from '../on-any-order.ts';

class LeakedPermits extends Semaphores {
  override leases(): readonly Lease[] {
    return [];
  }
}

class ReleasedTwice extends Semaphores {
  protected override isHolder(holder: Holder, token: number): boolean {
    return holder.token >= token;
  }
}

class WokenUncounted extends Semaphores {
  protected override woken(state: SemaphoreState, request: Waiting): SemaphoreState {
    return super.woken(state, { ...request, permits: 0 });
  }
}

class OnePermitEach extends Semaphores {
  protected override given(state: SemaphoreState, request: Waiting): SemaphoreState {
    return super.given(state, { ...request, permits: 1 });
  }
}

class NewcomersFirst extends Semaphores {
  protected override isNext(): boolean {
    return true;
  }
}

class SizeAsRequested extends Semaphores {
  protected override sizeOf(_state: SemaphoreState, requested: number): number {
    return requested;
  }
}

class PlacesKept extends Semaphores {
  override endSession(): void {
    return;
  }
}

export const mutants: readonly MachineMutant[] = [
  {
    name: 'leaked-permits',
    broken: 'Permits of clients that have died never come back.',
    source:
      'semaphores of processes that may die; Apache Curator, InterProcessSemaphore, replaced since its clients had to agree on leases',
    faults: [],
    killedBy: 'holders',
    machine: LeakedPermits,
  },
  {
    name: 'released-twice',
    broken:
      "Releasing permits that were already returned, for example after the lease expired, frees another client's.",
    source: 'the classic double release: a counter is incremented without checking who held what',
    faults: [],
    killedBy: 'holders',
    machine: ReleasedTwice,
  },
  {
    name: 'woken-uncounted',
    broken: 'Permits granted to a waiter are not subtracted from the count.',
    source: 'a sketch that wakes the next one and leaves the number of permits as it is',
    faults: [],
    killedBy: 'holders',
    machine: WokenUncounted,
  },
  {
    name: 'one-permit-each',
    broken: 'A client that acquires several permits is counted as holding one.',
    source: 'common where requests for several permits were added later',
    faults: [],
    killedBy: 'holders',
    machine: OnePermitEach,
  },
  {
    name: 'newcomers-first',
    broken: 'Small requests overtake waiters that need more permits, and can starve them.',
    source: 'a sketch that only counts permits, and does not look at who waits',
    faults: [],
    killedBy: 'invariants',
    machine: NewcomersFirst,
  },
  {
    name: 'size-as-asked',
    broken: 'The latest request sets the number of permits.',
    source: 'a sketch that compares the permits that are out with the size in the request',
    faults: [],
    killedBy: 'holders',
    machine: SizeAsRequested,
  },
  {
    name: 'places-kept',
    broken: 'Crashed clients stay in the wait queue, and are granted permits that go unused until the lease expires.',
    source: 'common where only holders are watched, and not those who wait',
    faults: [],
    killedBy: 'invariants',
    machine: PlacesKept,
  },
];
