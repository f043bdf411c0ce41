/** The nodes that faults with `actsAs` have taken out. A command does that where Clew can't see it. */

import type { Edge } from '../../src/cluster/faults.ts';
import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import { baseName, faultStep } from '../../src/history/nemesis-record.ts';
import type { Operation } from '../../src/history/operation.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultKind, NemesisTarget, NodeState } from '../fault.ts';

type Target = Pick<NemesisTarget, 'isCut' | 'state'>;

/** The kind of the fault that a start has completed with this value. A listed plan has all commands under one kind. */
export function startedKind(name: string, value: Json): string {
  const { name: command } = fieldsOf(fieldsOf(value)['done']);
  return name === 'command' && typeof command === 'string' ? command : baseName(name);
}

/** The bundled fault that this one counts as. */
export const actingAs = (kinds: readonly FaultKind[], name: string): FaultKind['actsAs'] =>
  kinds.find((kind) => kind.actsAs !== undefined && baseName(kind.name) === baseName(name))?.actsAs;

export class DeclaredOutages implements Target {
  readonly #target: Target;
  readonly #kinds: readonly FaultKind[];
  /** By the id of their fault. */
  readonly #active = new Map<Json | undefined, { readonly isCut: boolean; readonly nodes: readonly Json[] }>();

  constructor(target: Target, kinds: readonly FaultKind[]) {
    this.#target = target;
    this.#kinds = kinds.filter(({ actsAs }) => actsAs !== undefined);
  }

  onNemesis({ type, f, value }: Operation): void {
    if (type === 'invoke' || this.#kinds.length === 0) return;
    const step = faultStep(f);
    const { id, done } = fieldsOf(value);
    if (f === 'heal') this.#active.clear();
    if (step?.verb === 'stop') this.#active.delete(id);
    const acting = step?.verb === 'start' ? actingAs(this.#kinds, startedKind(step.kind, value)) : undefined;
    if (acting !== undefined)
      this.#active.set(id, { isCut: acting === 'partition', nodes: listOf(fieldsOf(done)['nodes']) });
  }

  /** Only by such a fault. Whether the nodes that it has hit reach each other is unknown, so they count as cut off. */
  isPartitioned([from, to]: Edge): boolean {
    if (this.#active.size === 0 || from === to) return false;
    return [...this.#active.values()].some(({ isCut, nodes }) => isCut && (nodes.includes(from) || nodes.includes(to)));
  }

  isCut(edge: Edge): boolean {
    return this.#target.isCut(edge) || this.isPartitioned(edge);
  }

  /** No exit is seen of a node that a command has killed, so it counts as paused. */
  state(node: NodeId): NodeState {
    const state = this.#target.state(node);
    if (this.#active.size === 0 || state.status !== 'running') return state;
    const isOut = [...this.#active.values()].some(({ isCut, nodes }) => !isCut && nodes.includes(node));
    return isOut ? { ...state, status: 'paused' } : state;
  }
}
