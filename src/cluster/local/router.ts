/**
 * Routes the messages between programs that have no network of their own, and drops, delays or duplicates them as the
 * nemesis directs.
 */

import type { Duplex } from 'node:stream';
import type { NodeId } from '../../definitions/protocol.ts';
import { realClock } from '../clock.ts';
import type { NetworkFaults, Observation } from '../faults.ts';
import { lineReader } from '../node-log.ts';
import { prngOf } from '../../core/prng.ts';
import { lastReceived, type Peer, type PingEvent } from '../network-model/last-received.ts';
import { simulatedNetwork, localNetwork, type SimulatedNetwork } from '../network-model/network.ts';

export interface Router {
  /** Routes the lines that a machine's program writes to `wire`: the receiver's name, a space, and the message. */
  plug(machine: NodeId, wire: Duplex): void;
  /**
   * Starts the pings between machines, like those of real hosts. `awake` returns for each machine whether it is
   * running.
   */
  start(awake: () => readonly boolean[]): void;
  stop(): void;
  /** What the pings show a machine about each of its peers. */
  connectivityOf(machine: NodeId): Pick<Observation, 'heardMs' | 'rttMs'>;
  /** How many messages the programs have sent, delivered or not. */
  readonly messages: () => number;
  readonly faults: NetworkFaults;
}

/** Delays below the resolution of timers count as zero. */
const leastUs = 500;
const pingEveryUs = 100_000;

/** A negative delay means never. Messages in flight when the run ends don't keep this process alive. */
function after(us: number, arrive: () => void): void {
  if (us >= leastUs) setTimeout(arrive, us / 1000).unref();
  else if (us >= 0) arrive();
}

/** Each message's latency is drawn from `latencyUs`. */
export function makeRouter(nodes: readonly NodeId[], seed: number, latencyUs: readonly number[]): Router {
  const network = simulatedNetwork(prngOf(seed), nodes, { ...localNetwork, latencyUs });
  const indexes = new Map(nodes.map((node, index) => [node, index]));
  const wires = new Map<NodeId, Duplex>();
  let messages = 0;

  const deliver = (to: NodeId, message: string): void => {
    const wire = wires.get(to);
    if (wire === undefined) return;
    // Batch everything that arrives in this tick into one system call.
    if (wire.writableCorked === 0) {
      wire.cork();
      setImmediate(() => wire.uncork());
    }
    wire.write(`${message}\n`);
  };
  const route = (from: number, to: NodeId, message: string): void => {
    const index = indexes.get(to);
    if (index === undefined) return;
    messages++;
    const link = network.link(from, index);
    const arrive = (): void => (link.cut ? network.count() : deliver(to, message));
    after(network.next(link, realClock.now() * 1000), arrive);
    after(network.duplicate(link), arrive);
  };

  return {
    ...pings(network, nodes),
    plug(machine, wire) {
      const from = indexes.get(machine) ?? 0;
      wires.set(machine, wire);
      const send = lineReader((line) => {
        const space = line.indexOf(' ');
        if (space > 0) route(from, line.slice(0, space), line.slice(space + 1));
      });
      wire
        .setEncoding('utf8')
        .on('data', send)
        .on('error', () => undefined)
        .on('close', () => wires.get(machine) === wire && wires.delete(machine));
    },
    messages: () => messages,
    faults: {
      cut: async (edges) => network.cut(edges),
      shape: async (rules) => network.shape(rules),
      dropped: async (cause, edges) => network.affected(cause, edges),
    },
  };
}

/** Pings use the same links and timers as messages, so they show the effect of a fault on messages. */
function pings(network: SimulatedNetwork, nodes: readonly NodeId[]): Pick<Router, 'start' | 'stop' | 'connectivityOf'> {
  /** Null while pings are stopped. */
  let look: (() => readonly boolean[]) | null = null;
  let awake: readonly boolean[] = [];
  const peers = nodes.map((id, position): Peer => ({
    id,
    position,
    running: () => awake[position] === true,
    paused: () => false,
  }));
  const perform = (event: PingEvent): void => {
    if (look === null) return;
    if (event.kind === 'pings') awake = look();
    received.perform(event);
  };
  const time = {
    nowUs: () => realClock.now() * 1000,
    push: (event: PingEvent, us: number) => after(us, () => perform(event)),
  };
  const received = lastReceived(time, network, peers, pingEveryUs);
  return {
    start(given) {
      look = given;
      perform({ kind: 'pings' });
    },
    stop: () => void (look = null),
    connectivityOf(machine) {
      const peer = peers[nodes.indexOf(machine)] as Peer;
      return { heardMs: received.heardMs(peer), rttMs: received.rttMs(peer) };
    },
  };
}
