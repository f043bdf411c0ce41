/**
 * Checks the system's invariants. They keep state, and some compare object identities, so they need live nodes that run
 * through a whole path. Each distinct sequence of observations is checked once.
 */

import type { ClusterState, CreateProtocol, Invariant } from '../../definitions/protocol.ts';
import { invariantChecks, type InvariantChecks } from '../../sim/engine/invariants.ts';
import { emptyImage } from '../../cluster/protocol-host/disk-image.ts';
import { crashes, isLost, isSlow, kindOf, kinds, nodeOf, type Event } from './events.ts';
import { LiveNode, type ProtocolUnderTest } from './live-node.ts';
import type { NodeTable, Transition } from './node-table.ts';
import type { Paths } from './paths.ts';
import { violationOf, type Violation } from './violation.ts';

export class InvariantWatch {
  readonly #invariants: readonly Invariant[];
  readonly #table: NodeTable;
  readonly #underTest: ProtocolUnderTest;
  /** A trie: maps a sequence and the next observation to the longer sequence. */
  readonly #next: Map<number, number>[] = [];
  #sequences = 1;
  readonly #checked = new Set<number>([0]);
  #life: Life | null = null;
  /** The state up to which `#life` went. */
  #at = 0;

  /** `create` builds the observed nodes. Unlike those of the table, they need not expose their private fields. */
  constructor(invariants: readonly Invariant[], create: CreateProtocol, table: NodeTable) {
    this.#invariants = invariants;
    this.#table = table;
    this.#underTest = { ...table.underTest, create };
  }

  /** The id of the observation sequence after one more event at a node. Equal sequences get equal ids. */
  seen(before: number, from: number, to: number, { replies }: Transition): number {
    if (this.#invariants.length === 0) return 0;
    const { look } = this.#table.state(to);
    if (replies.length === 0 && look === this.#table.state(from).look) return before;
    // A response is identified by the node state that it leads to.
    const next = (this.#next[before] ??= new Map<number, number>());
    const what = replies.length > 0 ? -to : look;
    let longer = next.get(what);
    if (longer === undefined) next.set(what, (longer = this.#sequences++));
    return longer;
  }

  /** Marks the sequence as checked, and returns whether it was new. */
  isNew(seen: number): boolean {
    return this.#checked.size !== this.#checked.add(seen).size;
  }

  /**
   * The violation in state `at`, whose observation sequence is `seen`. Null if there is none, or the sequence was
   * checked before.
   */
  broken(seen: number, at: number, paths: Paths): Violation | null {
    if (!this.isNew(seen)) return null;
    // Usually the live nodes can continue from the previous state.
    const more = this.#life === null ? null : paths.between(this.#at, at);
    this.#life = more === null || this.#life === null ? new Life(this.#underTest, this.#invariants) : this.#life;
    this.#at = at;
    for (const event of more ?? paths.to(at)) this.#life.happen(event, this.#table);
    return this.#life.violation;
  }

  /** Starts checking a separate run. The returned function applies an event, and returns any violation. */
  begin(): (event: Event) => Violation | null {
    if (this.#invariants.length === 0) return () => null;
    const life = new Life(this.#underTest, this.#invariants);
    return (event) => {
      life.happen(event, this.#table);
      return life.violation;
    };
  }
}

/** All nodes from their first start on, and the invariants that watch them. */
class Life {
  violation: Violation | null = null;
  readonly #underTest: ProtocolUnderTest;
  readonly #nodes: LiveNode[];
  readonly #lives: number[];
  readonly #cluster: ClusterState;
  readonly #checks: InvariantChecks;

  constructor(underTest: ProtocolUnderTest, invariants: readonly Invariant[]) {
    const { nodes } = underTest;
    this.#underTest = underTest;
    this.#nodes = nodes.map((_, position) => new LiveNode(underTest, position, emptyImage(), 0));
    this.#lives = nodes.map(() => 0);
    this.#cluster = {
      nodes,
      node: (id) => this.#at(nodes.indexOf(id)).protocol.inspect?.() ?? null,
      disk: (id) => this.#at(nodes.indexOf(id)).durable(),
    };
    this.#checks = invariantChecks(
      invariants,
      this.#cluster,
      (_node, name, why) => (this.violation ??= violationOf(name, why)),
    );
    for (const position of nodes.keys()) this.#start(position);
  }

  happen(event: Event, table: NodeTable): void {
    const position = nodeOf(event);
    const node = this.#at(position);
    if (kindOf(event) !== kinds.crash) {
      const { requests } = this.#underTest;
      const input = table.input(event);
      const turned = input.kind === 'request' ? requests[input.request % requests.length] : undefined;
      if (turned !== undefined) this.#checks.onRequest(this.#underTest.nodes[position] ?? '', turned);
      const { replies } = node.take(input, isLost(event) || isSlow(event));
      for (const { request, response } of replies) {
        const sent = requests[request % requests.length];
        if (sent !== undefined) this.#checks.answered(this.#underTest.nodes[position] ?? '', sent, response);
      }
      this.#happened(position);
    }
    if (!crashes(event)) return;
    const life = (this.#lives[position] = (this.#lives[position] ?? 0) + 1);
    this.#nodes[position] = new LiveNode(this.#underTest, position, node.durable(), life);
    this.#start(position);
  }

  #at(position: number): LiveNode {
    const node = this.#nodes[position];
    if (node === undefined) throw new RangeError(`no node ${position}`);
    return node;
  }

  #start(position: number): void {
    this.#at(position).start();
    this.#happened(position);
  }

  #happened(position: number): void {
    const id = this.#underTest.nodes[position] ?? '';
    this.#checks.happened(id, this.#cluster.node(id), this.#cluster.disk(id));
  }
}
