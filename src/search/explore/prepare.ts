/** Builds the state space of a system, and rejects systems that can't be explored. */

import type { Checker } from '../../../checkers/verdict.ts';
import type { Json, NodeId, Request, System } from '../../definitions/protocol.ts';
import { UsageError } from '../../core/errors.ts';
import { creatorOf } from '../../cluster/protocol-host/creator.ts';
import type { Bounds } from './bounds.ts';
import { nodesMax } from './events.ts';
import { openSystem } from './open-system.ts';
import { Space } from './space.ts';

export interface Explored {
  /** With its settings applied, and only the enabled invariants. */
  readonly system: System;
  /** Absolute path of the module that exports it. */
  readonly module: string;
  readonly mutant: string | null;
  readonly settings: Readonly<Record<string, Json>>;
  readonly nodes: readonly NodeId[];
  readonly requests: readonly Request[];
  readonly checkers: readonly Checker[];
}

/** Throws a UsageError for a system whose exploration would be meaningless or misleading. */
export function checkExplorable({ name, steadyClocks = false, budget, idiom }: System, nodes: number): void {
  const why = steadyClocks
    ? 'it assumes bounded clock drift, and explore does not bound it, so it might report false positives'
    : budget?.traitors !== undefined
      ? 'its clients need matching responses from several nodes, and explore sends each request to one'
      : idiom?.dialect !== undefined
        ? 'its clients keep state between requests, and in explore each client sends only one'
        : null;
  if (why !== null) throw new UsageError(`can't explore ${name}: ${why}`);
  if (nodes > nodesMax) throw new UsageError(`can't explore more than ${nodesMax} nodes`);
}

/** Disables crashes unless the system claims to survive them with its state. */
export function boundsFor({ survives, budget }: System, requested: Bounds): Bounds {
  const mayCrash = survives.includes('kill') && budget?.amnesia === undefined;
  return mayCrash ? requested : { ...requested, crashes: 0 };
}

export async function spaceOf(explored: Explored): Promise<Space> {
  const { system, module, mutant, settings, nodes, requests, checkers } = explored;
  const open = await openSystem(module);
  const create = creatorOf(open.under?.(settings) ?? open, mutant, null);
  return new Space(
    { create, settings, nodes, requests },
    { invariants: system.invariants ?? [], create: creatorOf(system, mutant, null), checkers },
  );
}
