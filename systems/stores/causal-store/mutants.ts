/** The causal store with one known bug each, for checkers and faults to find. */

import type { Mutant } from '../../../src/definitions/protocol.ts';
import { CausalStore, creating } from './causal-store.ts';
import type { CausalMessage } from './messages.ts';

/** A causal memory that need not converge, like that of Ahamad et al. */
class NoConvergence extends CausalStore {
  protected override wins(): boolean {
    return true;
  }
}

/**
 * Pipelined RAM: a node applies each sender's writes in order, but those of different senders as they arrive. It also
 * picks no winner among concurrent writes, since a write that loses could break its own sender's order.
 */
class FifoOnly extends NoConvergence {
  protected override mayDeliver(): boolean {
    return true;
  }
}

class NoSession extends CausalStore {
  protected override hasSeen(): boolean {
    return true;
  }
}

class LwwWallClock extends CausalStore {
  protected override timeFor(): number {
    return this.env.wallNow();
  }
}

export const mutants: readonly Mutant<CausalMessage>[] = [
  {
    name: 'fifo-only',
    broken: 'Writes are delivered in FIFO order only, possibly before writes of other nodes that they depend on.',
    source: 'Lipton and Sandberg, PRAM (1988), distinguished from causal memory in Ahamad et al. 1995',
    faults: ['partition', 'packet'],
    killedBy: 'causal',
    workload: 'kv-fixed-sessions',
    create: creating(FifoOnly),
  },
  {
    name: 'no-session',
    broken:
      'A node serves a session that has moved from another node before it has the writes that the session saw there.',
    source: 'Terry et al., Session guarantees (1994), section 1; Jepsen, MongoDB 3.6.4 (2018)',
    faults: [],
    killedBy: 'causal',
    workload: 'kv-sessions',
    create: creating(NoSession),
  },
  {
    name: 'lww-wall-clock',
    broken: 'The wall clock of its node, not Lamport time, decides which write of a key wins.',
    source: 'Jepsen, Cassandra and Riak (2013)',
    faults: ['clock'],
    killedBy: 'causal',
    workload: 'kv-sessions',
    create: creating(LwwWallClock),
  },
  {
    name: 'no-convergence',
    broken: 'At each node the last write to arrive wins, so nodes order concurrent writes differently.',
    source: 'Ahamad et al. 1995 (causal memory does not ask for convergence); Lloyd et al. 2011, section 2',
    faults: [],
    killedBy: 'causal',
    workload: 'kv-fixed-sessions',
    create: creating(NoConvergence),
  },
];
