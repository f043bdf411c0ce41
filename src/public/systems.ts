/** The bundled systems as `clew` exports them. Programs may call their invariants, and rely on getting a sentence. */

import { systems as bundled } from '../../systems/index.ts';
import type { Json, ViolationReport } from '../definitions/protocol.ts';
import type { InvariantWatch, System } from './invariants.ts';

const reasonOf = (violation: ViolationReport | string | null): string | null =>
  typeof violation === 'string' ? violation : (violation?.reason ?? null);

const watchWithSentences = ({ onEvent, onReply, ...watch }: InvariantWatch<ViolationReport>): InvariantWatch => ({
  ...watch,
  ...(onEvent && { onEvent: (node) => reasonOf(onEvent(node)) }),
  ...(onReply && { onReply: (node, request, response) => reasonOf(onReply(node, request, response)) }),
});

const withSentences = ({ invariants, under, ...system }: System<Json, ViolationReport>): System => ({
  ...system,
  ...(invariants && {
    invariants: invariants.map((one) => ({ ...one, watch: (state) => watchWithSentences(one.watch(state)) })),
  }),
  ...(under && { under: (settings) => withSentences(under(settings)) }),
});

/** The protocols that ship with Clew, each with its mutants and invariants. */
export const systems: readonly System[] = bundled.map(withSentences);
