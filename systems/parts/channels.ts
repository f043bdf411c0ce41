/**
 * Reliable FIFO channels on a network that loses and reorders messages. Many papers assume them, and a protocol wrapped
 * in `overChannels` can too, as long as no node restarts. Messages are numbered and retransmitted until acknowledged.
 */

import type { CreateProtocol, Env, Idiom, Json, NodeId, Protocol } from '../../src/definitions/protocol.ts';

/** `first` is the sequence number of the first message. `confirmed` acknowledges all messages below that number. */
export type Packet<Message> =
  | { readonly first: number; readonly messages: readonly Message[] }
  | { readonly confirmed: number };

export interface ChannelOptions {
  /** If false, messages are delivered in order of arrival, still exactly once. Default: true. */
  readonly inOrder?: boolean;
}

interface Sent<Message> {
  readonly message: Message;
  at: number;
}

/** The retransmission timeout. */
const retransmitAfterMs = 50;
/** The maximum number of messages in one retransmission: after a long partition there may be thousands. */
const maxRetransmitted = 200;
const timer = 'channels';

/** Both directions between this node and one other. */
class Channel<Message> {
  readonly #env: Env<Packet<Message>>;
  readonly #peer: NodeId;
  readonly #inOrder: boolean;
  /** The peer has acknowledged all messages below this number. */
  #confirmed = 0;
  /** The unacknowledged messages, oldest first. */
  #unconfirmed: Sent<Message>[] = [];
  /** All messages from the peer below this number have arrived. */
  #arrived = 0;
  /** Messages that arrived out of order. */
  readonly #early = new Map<number, Message>();

  constructor(env: Env<Packet<Message>>, peer: NodeId, inOrder: boolean) {
    this.#env = env;
    this.#peer = peer;
    this.#inOrder = inOrder;
  }

  send(message: Message): void {
    this.#env.send(this.#peer, { first: this.#confirmed + this.#unconfirmed.length, messages: [message] });
    this.#unconfirmed.push({ message, at: this.#env.monotonicNow() });
  }

  /** Retransmits messages that have timed out. */
  repeat(): void {
    const now = this.#env.monotonicNow();
    const [oldest] = this.#unconfirmed;
    if (oldest === undefined || now - oldest.at < retransmitAfterMs) return;
    const again = this.#unconfirmed.slice(0, maxRetransmitted);
    for (const sent of again) sent.at = now;
    this.#env.send(this.#peer, { first: this.#confirmed, messages: again.map(({ message }) => message) });
  }

  /** Handles a packet, and returns the messages that can be delivered now. */
  receive(packet: Packet<Message>): readonly Message[] {
    if ('messages' in packet) return this.#take(packet.first, packet.messages);
    if (packet.confirmed > this.#confirmed) {
      this.#unconfirmed = this.#unconfirmed.slice(packet.confirmed - this.#confirmed);
      this.#confirmed = packet.confirmed;
      this.repeat();
    }
    return [];
  }

  #take(first: number, messages: readonly Message[]): readonly Message[] {
    const fresh = messages.filter((_, i) => first + i >= this.#arrived && !this.#early.has(first + i));
    for (const [i, message] of messages.entries()) if (first + i >= this.#arrived) this.#early.set(first + i, message);
    const inTurn: Message[] = [];
    for (let next; (next = this.#early.get(this.#arrived)) !== undefined; this.#arrived++) {
      this.#early.delete(this.#arrived);
      inTurn.push(next);
    }
    this.#env.send(this.#peer, { confirmed: this.#arrived });
    return this.#inOrder ? inTurn : fresh;
  }
}

/** Wraps a protocol so that its nodes communicate over reliable channels. */
export function overChannels<Message>(
  create: CreateProtocol<Message>,
  { inOrder = true }: ChannelOptions = {},
): CreateProtocol<Packet<Message>> {
  return (env, settings) => {
    const channels = new Map(env.peers.map((peer) => [peer, new Channel<Message>(env, peer, inOrder)]));
    const send = (to: NodeId, message: Message): void => channels.get(to)?.send(message);
    const above: Protocol<Message> = create({ ...env, send }, settings);
    return {
      start(recovered) {
        env.setTimer(timer, retransmitAfterMs);
        above.start(recovered);
      },
      onMessage(from, packet) {
        for (const message of channels.get(from)?.receive(packet) ?? []) above.onMessage(from, message);
      },
      onTimer(name) {
        if (name !== timer) {
          above.onTimer(name);
          return;
        }
        for (const channel of channels.values()) channel.repeat();
        env.setTimer(timer, retransmitAfterMs);
      },
      onRequest: (id, request) => above.onRequest(id, request),
      onSynced: (ticket) => above.onSynced(ticket),
      ...(above.inspect === undefined ? {} : { inspect: () => above.inspect?.() ?? {} }),
    };
  };
}

/** Wraps a protocol's formatter so that it formats channel packets. */
export function idiomOverChannels(idiom: Idiom & Required<Pick<Idiom, 'message'>>): Idiom {
  return {
    ...idiom,
    message(message) {
      const packet = message as Packet<Json>;
      if ('confirmed' in packet) {
        return { kind: 'confirmed', text: `has all below ${packet.confirmed}`, brief: 'confirmed', routine: true };
      }
      const [first, ...more] = packet.messages.map((one) => idiom.message(one));
      if (first === undefined) return { kind: 'nothing', text: 'nothing', brief: 'nothing', routine: true };
      if (more.length === 0) return first;
      const again = `and ${more.length} more, retransmitted`;
      return {
        kind: 'again',
        text: `${first.text}, ${again}`,
        brief: `${first.brief} (1 of ${more.length + 1} resent)`,
        routine: false,
      };
    },
  };
}
