/**
 * An adversarial scheduler for Ben-Or's protocol: it reads all messages and delays them to keep the nodes split.
 *
 * For every second key it tries to prevent any decision. In each round it lets one node receive a majority, and
 * delivers that node's proposal to enough others that the next round starts with a majority against its coin. This
 * works forever if it knows the common coins in advance, and not for long if it has to guess. For the other keys it
 * lets one node decide, and hides as much of that as possible from the rest.
 */

import type { Adversary, NodeId } from '../../../src/definitions/protocol.ts';
import { steps, type BenOrMessage, type Bit, type Said } from './ben-or.ts';

/** The adversary's guess at the coin of a round. It is reliably right only if the coins are this predictable. */
export const guessedCoin = (round: number): Bit => (round % 2 === 0 ? 0 : 1);

/** The adversary's state for one key. */
interface Watched {
  readonly wantsDecision: boolean;
  readonly steps: Map<string, Step>;
  /** The last step in which each node has sent a message. */
  readonly reached: Map<NodeId, number>;
  /** Nodes that have decided and send nothing more. */
  readonly decided: Set<NodeId>;
  waiting: readonly Waiting[];
}

interface Waiting {
  readonly to: NodeId;
  readonly from: NodeId;
  readonly said: Said;
  readonly release: () => void;
}

/** One step of one round. */
interface Step {
  /** Each node's vote in this step. */
  readonly votes: Map<NodeId, Bit | null>;
  /** For each receiver, the senders whose votes it may receive before it advances. */
  readonly received: ReadonlyMap<NodeId, Set<NodeId>>;
}

const stepIndexOf = ({ type, round }: Said): number => round * steps.length + steps.indexOf(type);

export function adversary(nodes: readonly NodeId[]): Adversary<BenOrMessage> {
  const majority = Math.floor(nodes.length / 2) + 1;
  const keys = new Map<string, Watched>();

  const watchedOf = (key: string): Watched => {
    const wantsDecision = keys.size % 2 === 1;
    const known = keys.get(key);
    if (known !== undefined) return known;
    const fresh = { wantsDecision, steps: new Map(), reached: new Map(), decided: new Set<NodeId>(), waiting: [] };
    keys.set(key, fresh);
    return fresh;
  };
  const stepOf = ({ steps: known }: Watched, { type, round }: Said): Step => {
    const name = `${round} ${type}`;
    const step = known.get(name) ?? {
      votes: new Map(),
      received: new Map(nodes.map((node) => [node, new Set([node])])),
    };
    known.set(name, step);
    return step;
  };

  /** Which senders `to` should receive first, now that all nodes have voted. */
  const welcomeAt = (to: NodeId, { type, round }: Said, { votes, received }: Step, wantsDecision: boolean) => {
    const those = (value: Bit): readonly NodeId[] => nodes.filter((node) => votes.get(node) === value);
    if (type === 'report') {
      const most = those(0).length >= majority ? those(0) : those(1);
      const hasReceivedOnly = (node: NodeId): boolean =>
        [...(received.get(node) ?? [])].every((other) => most.includes(other));
      const proposers = most.filter(hasReceivedOnly).slice(0, wantsDecision ? nodes.length - majority + 1 : 1);
      return (from: NodeId): boolean => most.includes(from) === proposers.includes(to);
    }
    const [value, proposers] = those(0).length > 0 ? [0, those(0)] : [1, those(1)];
    const others = nodes.filter((node) => !proposers.includes(node));
    const followers = value === guessedCoin(round + 1) ? 0 : Math.max(0, majority - proposers.length);
    const recipients = wantsDecision ? proposers.slice(0, 1) : [...proposers, ...others.slice(0, followers)];
    return (from: NodeId): boolean => proposers.includes(from) === recipients.includes(to);
  };

  const mayArrive = (watched: Watched, { from, to, said }: Waiting): boolean => {
    const { reached, decided, wantsDecision } = watched;
    const { type, round, value } = said;
    const step = stepOf(watched, said);
    const received = step.received.get(to);
    const receiverStep = reached.get(to);
    if (type === 'ready' || received === undefined || received.has(from) || (receiverStep ?? 0) > stepIndexOf(said))
      return true;
    if (receiverStep === undefined) {
      // A node without a value adopts the first one it receives. Once both values were sent, deliver the one that the
      // coin will not show.
      if (new Set(step.votes.values()).size === 1 || value === guessedCoin(round)) return false;
    } else {
      if (!nodes.every((node) => step.votes.has(node) || decided.has(node))) return false;
      const isWelcome = welcomeAt(to, said, step, wantsDecision);
      const left = nodes.filter((node) => step.votes.has(node) && !received.has(node));
      const first = [...left.filter(isWelcome), ...left.filter((node) => !isWelcome(node))];
      if (!first.slice(0, majority - received.size).includes(from)) return false;
    }
    received.add(from);
    return true;
  };

  return {
    sent(from, to, message, release) {
      // A retransmission would reveal the votes that the adversary holds back.
      if (message.type === 'again') return;
      const watched = watchedOf(message.key);
      if (message.type === 'decided') {
        watched.decided.add(from);
        return;
      }
      const { reached } = watched;
      stepOf(watched, message).votes.set(from, message.value);
      reached.set(from, Math.max(stepIndexOf(message), reached.get(from) ?? 0));
      const all = [...watched.waiting, { from, to, said: message, release }];
      const free = new Set(all.filter((one) => mayArrive(watched, one)));
      watched.waiting = all.filter((one) => !free.has(one));
      for (const one of free) one.release();
    },
  };
}
