/**
 * Merges the primitive faults of overlapping faults. All active ones of one kind, on one node or on the network, are
 * combined as `primitiveFaults` specifies, and the result is applied to the cluster. A machine's faults persist across
 * restarts of its programs.
 */

import type { FaultControl } from '../../src/cluster/faults.ts';
import { serial } from '../../src/core/serial.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Holding, Shaping } from '../fault.ts';
import { layer, unsupported, type Layer } from './layer.ts';
import {
  primitiveFaultName,
  primitiveFaults,
  type Row,
  type Trouble,
  type TroubleName,
  type Troubles,
} from './primitive-faults.ts';

export interface MergedFaults {
  hold(primitive: Trouble): Promise<Holding>;
  /** The active primitive faults of this name, on the network or at a node. */
  present<Name extends TroubleName>(name: Name, node?: NodeId): readonly Troubles[Name][];
  /** Ends all primitive faults on the network or at a node, and heals the cluster there even if none was active. */
  clear(node?: NodeId): Promise<void>;
}

/** One fault's contribution. It is a separate object so that two equal primitive faults stay distinct in a set. */
interface Share {
  readonly primitive: Trouble;
  /** Packets affected while this was the only network fault, and while there were others. */
  alone: number;
  shared: number;
}

/** The primitive faults that drop, delay or queue packets. The cluster has one counter for all of them. */
const onPackets: readonly TroubleName[] = ['partition', 'packet.rules', 'packet.clogged'];
const names = Object.keys(primitiveFaults) as readonly TroubleName[];

export function mergedFaults(control: FaultControl): MergedFaults {
  const queues = { network: serial(), machines: serial() };
  const layers = new Map<string, Layer<Share>>();
  /** For each layer, the cluster's latest result, such as how often its primitive faults have had an effect. */
  const answers = new Map<string, unknown>();
  /** The last reading of the packet counter; null while no rule is active, or if the cluster can't count. */
  let counter: number | null = null;

  /** Applies exactly these primitive faults to the cluster. */
  const impose = async (name: TroubleName, shares: readonly Share[], node?: NodeId): Promise<unknown> => {
    const { merged } = primitiveFaults[name] as Row<Trouble>;
    if (merged === undefined) throw new RangeError(`troubles of the name ${name} are not merged`);
    const door = control[merged.door] as ((...given: readonly unknown[]) => Promise<unknown>) | undefined;
    if (door === undefined) unsupported(control, merged.door);
    const value = merged.of(shares.map(({ primitive }) => primitive));
    return door(...(node === undefined ? [value] : [node, value]));
  };
  const layerOf = (name: TroubleName, node?: NodeId): Layer<Share> => {
    const place = `${name} ${node ?? ''}`;
    const known = layers.get(place);
    if (known !== undefined) return known;
    const made = layer<Share>({
      inTurn: node === undefined ? queues.network : queues.machines,
      update: async (shares) => void answers.set(place, await impose(name, shares, node)),
      // Packets that are dropped while the network changes count as shared.
      ...(onPackets.includes(name) ? { around: (moment) => book(moment === 'after') } : {}),
    });
    layers.set(place, made);
    return made;
  };
  /**
   * Attributes the packets dropped since the last reading: as `alone` if one set of rules is the only network fault,
   * otherwise as `shared`.
   */
  const book = async (isChanging: boolean): Promise<void> => {
    const { items: rules } = layerOf('packet.rules');
    if (rules.size === 0) {
      counter = null;
      return;
    }
    const now = await control.dropped();
    const grown = now === null || counter === null ? 0 : now - counter;
    const isAlone = !isChanging && onPackets.reduce((all, name) => all + layerOf(name).items.size, 0) === 1;
    for (const share of rules) share[isAlone ? 'alone' : 'shared'] += grown;
    counter = now;
  };

  return {
    async hold(primitive) {
      const name = primitiveFaultName(primitive);
      const node = primitiveFaults[name].merged?.on === 'node' && 'node' in primitive ? primitive.node : undefined;
      const own = layerOf(name, node);
      const share: Share = { primitive, alone: 0, shared: 0 };
      const release = await own.add(share);
      if (name === 'packet.rules') {
        const dropped: Shaping['dropped'] = async () => {
          await queues.network(() => book(false));
          return counter === null ? null : { alone: share.alone, shared: share.shared };
        };
        return { release, dropped } satisfies Shaping;
      }
      const before = answers.get(`${name} ${node ?? ''}`);
      if (typeof before !== 'number') return { release };
      return { release, effectCount: async () => Number(await impose(name, [...own.items], node)) - before };
    },
    present: <Name extends TroubleName>(name: Name, node?: NodeId) =>
      [...layerOf(name, node).items].map(({ primitive }) => primitive as Troubles[Name]),
    async clear(node) {
      const here = names.filter((name) => {
        const { merged } = primitiveFaults[name] as Row<Trouble>;
        if (merged?.on !== (node === undefined ? 'network' : 'node')) return false;
        return control[merged.door] !== undefined && (merged.isRare !== true || layerOf(name, node).items.size > 0);
      });
      if (node !== undefined) {
        for (const name of here) await queues.machines(() => layerOf(name, node).clear());
        return;
      }
      await queues.network(async () => {
        counter = null;
        for (const name of here) await layerOf(name).clear();
      });
    },
  };
}
