/** The bundled systems as `clew` exports them. Programs may call their invariants, and rely on getting a sentence. */

import { systems as bundled } from '../../systems/index.ts';
import type {
  ClusterState,
  Invariant,
  InvariantWatch,
  NodeId,
  Request,
  Response,
  Settings,
  System,
  ViolationReport,
} from '../../systems/protocol.ts';

interface BundledWatch extends InvariantWatch {
  onEvent?(node: NodeId): string | null;
  onReply?(node: NodeId, request: Request, response: Response): string | null;
}

interface BundledInvariant extends Invariant {
  watch(state: ClusterState): BundledWatch;
}

interface BundledSystem extends System {
  readonly invariants?: readonly BundledInvariant[];
  under?(settings: Settings): BundledSystem;
}

const reasonOf = (violation: ViolationReport | string | null): string | null =>
  typeof violation === 'string' ? violation : (violation?.reason ?? null);

const watchWithSentences = ({ onEvent, onReply, ...watch }: InvariantWatch): BundledWatch => ({
  ...watch,
  ...(onEvent && { onEvent: (node) => reasonOf(onEvent(node)) }),
  ...(onReply && { onReply: (node, request, response) => reasonOf(onReply(node, request, response)) }),
});

const withSentences = ({ invariants, under, ...system }: System): BundledSystem => ({
  ...system,
  ...(invariants && {
    invariants: invariants.map((one) => ({ ...one, watch: (state) => watchWithSentences(one.watch(state)) })),
  }),
  ...(under && { under: (settings) => withSentences(under(settings)) }),
});

/** The protocols that ship with Clew, each with its mutants and invariants. */
export const systems: readonly BundledSystem[] = bundled.map(withSentences);
