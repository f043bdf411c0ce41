/** The multi-master store with one known bug each, for checkers and faults to find. */

import type { Json, Mutant } from '../../../src/definitions/protocol.ts';
import { creating, MultiMaster, type MasterMessage } from './multi-master.ts';
import { joined } from '../../parts/vector-time.ts';
import { isSame, written, type Context, type Versions } from './versions.ts';

class ContextIgnored extends MultiMaster {
  protected override write(versions: Versions, _context: Context, value: Json): Versions {
    return written(versions, this.env.self, versions, value);
  }
}

/** A write's clock dominates all earlier writes at its node, even those that its client never saw. */
class OneActor extends MultiMaster {
  protected override write(versions: Versions, context: Context, value: Json): Versions {
    const others = versions.siblings.filter(({ node }) => node !== this.env.self);
    return written({ ...versions, siblings: others }, this.env.self, context, value);
  }
}

class OverwrittenStays extends MultiMaster {
  protected override merge(one: Versions, other: Versions): Versions {
    return {
      seen: joined(one.seen, other.seen),
      time: Math.max(one.time, other.time),
      siblings: [
        ...one.siblings,
        ...other.siblings.filter((sibling) => !one.siblings.some((each) => isSame(each, sibling))),
      ],
    };
  }
}

class AckBeforeSync extends MultiMaster {
  protected override whenKept(callback: () => void): void {
    super.whenKept(() => undefined);
    callback();
  }
}

class WallClock extends MultiMaster {
  protected override write(versions: Versions, context: Context, value: Json): Versions {
    const time = this.env.wallNow();
    const after = written(versions, this.env.self, context, value);
    return { ...after, siblings: after.siblings.map((one) => (one.value === value ? { ...one, time } : one)) };
  }

  /** The latest write wins, regardless of causality. */
  protected override merge(one: Versions, other: Versions): Versions {
    return { ...one, seen: joined(one.seen, other.seen), siblings: [...one.siblings, ...other.siblings] };
  }
}

export const mutants: readonly Mutant<MasterMessage>[] = [
  {
    name: 'context-ignored',
    broken: 'A write replaces all siblings at its node, even those that its client has never read.',
    source: 'Jepsen, Riak (2013), on writes without a vector clock',
    faults: [],
    killedBy: 'siblings',
    create: creating(ContextIgnored),
  },
  {
    name: 'one-actor',
    broken: 'Concurrent writes at one node are treated as sequential, so only the last one stays.',
    source: 'Preguiça et al. 2012 (version vectors with an entry for each server)',
    faults: [],
    killedBy: 'siblings',
    create: creating(OneActor),
  },
  {
    name: 'overwritten-stays',
    broken: 'A merge keeps all values, even those that one side knows to be overwritten.',
    source: 'DeCandia et al. 2007, section 4.4 (reconciliation); no report looked up',
    faults: [],
    killedBy: 'siblings',
    create: creating(OverwrittenStays),
  },
  {
    name: 'ack-before-sync',
    broken: 'A write is acknowledged and sent on before it is on the disk, and its dot is reused after a crash.',
    source: 'Preguiça et al. 2012 (dots are unique); no report looked up',
    faults: ['kill'],
    killedBy: 'siblings',
    create: creating(AckBeforeSync),
  },
  {
    name: 'wall-clock',
    broken: 'The write with the latest wall-clock time wins, even over a write whose client had read it.',
    source: 'Jepsen, Cassandra and Riak (2013), on the last write by the clock',
    faults: ['clock'],
    killedBy: 'siblings',
    create: creating(WallClock, { conflicts: 'latest' }),
  },
];
