/** Kills a node, and measures whether it died and restarted. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { NemesisTarget, Release } from '../fault.ts';
import { type Finding, untilObserved } from '../effects/measure.ts';

/**
 * One node killed by this fault. `before` identifies its previous process; null if it did not respond even before the
 * kill.
 */
export interface Victim {
  readonly node: NodeId;
  readonly before: string | null;
  readonly release: Release;
}

export { shutdownGraceMs } from '../../src/cluster/faults.ts';

/** Kills the node and keeps it down until released. */
export async function killNode(target: NemesisTarget, node: NodeId, graceMs?: number): Promise<Victim> {
  const before = target.state(node).status === 'running' ? await target.observe(node) : null;
  return { node, before: before?.incarnation ?? null, release: await target.holdDead(node, graceMs) };
}

/** Checks that a released node came back as a new process. */
export async function findReturn(target: NemesisTarget, { node, before }: Victim): Promise<Finding> {
  if (before === null) return { effect: 'unknown', detail: 'did not answer before the kill either' };
  if (target.state(node).status !== 'running') return { effect: 'unknown', detail: 'is held down by another fault' };
  const after = await untilObserved(target, node, 2000);
  if (after === null) return { effect: 'unknown', detail: 'did not answer after its restart' };
  return after.incarnation === before
    ? { effect: 'absent', detail: 'is still the same process after the kill' }
    : { effect: 'observed', detail: 'came back as another process' };
}

/** Combines two findings: the effect of the kill, and the restart as a new process. */
export function both(silence: Finding | undefined, back: Finding | undefined): Finding {
  if (back === undefined || silence?.effect === 'absent')
    return silence ?? { effect: 'unknown', detail: 'was not asked' };
  if (silence?.effect !== 'observed' || back.effect === 'absent') return back;
  return { effect: back.effect, detail: `${silence.detail} and ${back.detail}` };
}
