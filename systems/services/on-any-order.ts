/**
 * Turns a replicated state machine into a system under test. The setting `order` selects the protocol that orders its
 * commands, so each service tests every protocol, and each protocol every service.
 *
 *     export const system = onAnyOrder(Locks, { name: 'locks', …, workloads: ['locks'], mutants });
 *
 * Budget, invariants, idiom, variations and coverage are the protocol's, plus what the service adds.
 */

import type { Machine } from '../machines/machine.ts';
import { orderNamed, type MachineClass } from '../order/protocols.ts';
import type { Sessions } from '../parts/sessions.ts';
import type { CreateProtocol, Env, Mutant, Settings, System } from '../../src/definitions/protocol.ts';

/** A service with one known bug planted in its machine or in its sessions. */
export interface MachineMutant extends Omit<Mutant, 'create'> {
  readonly machine?: MachineClass;
  /** Called for each node. */
  readonly sessions?: (env: Env<never>) => typeof Sessions;
}

/** The description of a service. Its invariants, coverage and variations are added to the protocol's. */
export interface Service extends Pick<
  System,
  'name' | 'description' | 'workloads' | 'coverage' | 'invariants' | 'variations' | 'notPlanted'
> {
  readonly promise: string;
  readonly paper: string;
  /** Fault kinds that it survives besides those of the protocol. */
  readonly survives?: readonly string[];
  readonly mutants: readonly MachineMutant[];
}

/**
 * Turns the machine into a system. Campaigns pick the protocol from `raft`, `multi-paxos` and `viewstamped`, and also
 * `epaxos` if some commands commute (if none do, each command of a half-connected replica blocks all others). `zab`,
 * `pbft` and `hotstuff` must be selected explicitly; runs of the last two take longer.
 */
export function onAnyOrder(MachineClass: MachineClass, service: Service): System {
  const { touches, leases, endSession } = MachineClass.prototype as Machine;
  const drawn = ['raft', 'multi-paxos', 'viewstamped', ...(touches === undefined ? [] : ['epaxos'])];
  const isTimed = leases !== undefined || endSession !== undefined;
  const possible = ['raft', 'multi-paxos', 'viewstamped', 'epaxos', 'zab', 'pbft', 'hotstuff'];
  const creating =
    ({ machine = MachineClass, sessions }: Pick<MachineMutant, 'machine' | 'sessions'>): CreateProtocol =>
    (env, settings = {}) => {
      const { order = 'raft', ...others } = settings;
      return orderNamed(order, possible).replicate(machine, sessions?.(env))(env, others);
    };
  const under = ({ order = 'raft' }: Settings): System => {
    const { system } = orderNamed(order, possible);
    return {
      ...system,
      notPlanted: [],
      ...service,
      ...(isTimed ? { steadyClocks: true } : {}),
      survives: [...system.survives, ...(service.survives ?? [])],
      invariants: [...(system.invariants ?? []), ...(service.invariants ?? [])],
      coverage: [...(system.coverage ?? []), ...(service.coverage ?? [])],
      variations: { ...system.variations, ...service.variations, order: drawn },
      create: creating({}),
      mutants: service.mutants.map((mutant) => ({ ...mutant, create: creating(mutant) })),
      under,
    };
  };
  return under({});
}
