/** The state that all search strategies share: node transition tables, client histories and invariants. */

import type { Checker } from '../../../checkers/verdict.ts';
import type { CreateProtocol, Invariant } from '../../definitions/protocol.ts';
import type { Step } from '../../cluster/steps.ts';
import { ClientHistories } from './client-histories.ts';
import { isLost, isSlow, kindOf, kinds, nodeOf, whatOf, type Event } from './events.ts';
import { InvariantWatch } from './invariant-watch.ts';
import { Lists } from './lists.ts';
import type { ProtocolUnderTest } from './live-node.ts';
import { NodeTable } from './node-table.ts';
import type { Violation } from './violation.ts';

/** A violation, and the events that lead to it from the start. */
export interface Finding extends Violation {
  readonly events: readonly Event[];
}

export interface Checks {
  readonly invariants: readonly Invariant[];
  readonly create: CreateProtocol;
  readonly checkers: readonly Checker[];
}

export class Space {
  readonly underTest: ProtocolUnderTest;
  readonly lists = new Lists();
  readonly table: NodeTable;
  readonly histories: ClientHistories;
  readonly invariants: InvariantWatch;

  /** The second argument has the checks; its `create` builds the nodes that invariants observe. */
  constructor(underTest: ProtocolUnderTest, { invariants, create, checkers }: Checks) {
    this.underTest = underTest;
    this.table = new NodeTable(underTest, this.lists);
    this.histories = new ClientHistories(underTest.requests, checkers);
    this.invariants = new InvariantWatch(invariants, create, this.table);
  }

  /** Converts events to the steps of a plan, which contain no ids that are local to this space. */
  steps(events: readonly Event[]): readonly Step[] {
    return events.map((event) => this.#step(event));
  }

  #step(event: Event): Step {
    const { nodes, requests } = this.underTest;
    const disk = isSlow(event) ? ({ disk: 'slow' } as const) : isLost(event) ? ({ disk: 'lost' } as const) : {};
    const at = { node: nodes[nodeOf(event)] ?? '', ...disk };
    const what = whatOf(event);
    switch (kindOf(event)) {
      case kinds.message: {
        const { from = 0, body = null } = this.table.messages[what] ?? {};
        return { ...at, what: 'message', from: nodes[from] ?? '', message: body };
      }
      case kinds.timer:
        return { ...at, what: 'timer', ...(what === 0 ? {} : { passMs: what }) };
      case kinds.wait:
        return { ...at, what: 'wait', passMs: what };
      case kinds.synced:
        return { ...at, what: 'synced' };
      case kinds.crash:
        return { ...at, what: 'crash' };
      default:
        return {
          ...at,
          what: 'request',
          client: `c${what + 1}`,
          request: requests[what % requests.length] ?? { f: '' },
        };
    }
  }
}
