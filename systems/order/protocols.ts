/** The state machine replication protocols by name. The setting `order` of other systems selects one. */

import type { Machine } from '../machines/machine.ts';
import { replicated, type Order } from '../parts/order.ts';
import { NamedSessions, type Sessions } from '../parts/sessions.ts';
import { SettingError } from '../parts/settings.ts';
import type { Env, Json, Settings, System } from '../../src/definitions/protocol.ts';
import { EPaxos } from './epaxos/epaxos.ts';
import { system as epaxos } from './epaxos/system.ts';
import { HotStuff } from './hotstuff/hotstuff.ts';
import { system as hotstuff } from './hotstuff/system.ts';
import { MultiPaxos } from './multi-paxos/multi-paxos.ts';
import { system as multiPaxos } from './multi-paxos/system.ts';
import { Pbft } from './pbft/pbft.ts';
import { system as pbft } from './pbft/system.ts';
import { Raft } from './raft/raft.ts';
import { system as raft } from './raft/system.ts';
import { system as viewstamped } from './viewstamped/system.ts';
import { Viewstamped } from './viewstamped/viewstamped.ts';
import { system as zab } from './zab/system.ts';
import { Zab } from './zab/zab.ts';

export type MachineClass = new () => Machine;

/** Creates a replica, with the protocol's message type erased. */
export type CreateReplica = (env: Env<never>, settings?: Settings) => Order<never>;

export interface OrderProtocol {
  readonly system: System;
  readonly replicate: (machine: MachineClass, sessions?: typeof Sessions) => CreateReplica;
}

const protocols: ReadonlyMap<Json, OrderProtocol> = new Map<Json, OrderProtocol>([
  ['raft', { system: raft, replicate: (...parts) => replicated(Raft, ...parts) }],
  ['multi-paxos', { system: multiPaxos, replicate: (...parts) => replicated(MultiPaxos, ...parts) }],
  ['viewstamped', { system: viewstamped, replicate: (...parts) => replicated(Viewstamped, ...parts) }],
  ['epaxos', { system: epaxos, replicate: (...parts) => replicated(EPaxos, ...parts) }],
  ['hotstuff', { system: hotstuff, replicate: (machine) => replicated(HotStuff, machine, NamedSessions) }],
  ['zab', { system: zab, replicate: (...parts) => replicated(Zab, ...parts) }],
  ['pbft', { system: pbft, replicate: (machine) => replicated(Pbft, machine, NamedSessions) }],
]);

/** Looks up a protocol by name among those in `possible`. Any other name throws a SettingError. */
export function orderNamed(name: Json, possible: readonly string[]): OrderProtocol {
  const protocol = possible.some((each) => each === name) ? protocols.get(name) : undefined;
  if (protocol !== undefined) return protocol;
  throw new SettingError(`no order ${JSON.stringify(name)} (known: ${possible.join(', ')})`);
}
