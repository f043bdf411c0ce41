/**
 * A lazily built transition table for single nodes: it maps a node's state and an event to the next state, the messages
 * sent and the responses. Each handler runs once per pair, however many global orders contain it. Protocol objects
 * can't be copied, so a state is rebuilt by replaying its node's events when it is needed again.
 */

import { hash } from 'node:crypto';
import type { DiskImage, Json, Response } from '../../definitions/protocol.ts';
import { copyOf, emptyImage } from '../../cluster/protocol-host/disk-image.ts';
import { eventOf, isLost, isSlow, kindOf, kinds, whatOf, type Event } from './events.ts';
import type { Lists } from './lists.ts';
import { LiveNode, type Input, type Output, type ProtocolUnderTest } from './live-node.ts';
import { StateTexts } from './state-text.ts';
import type { Violation } from './violation.ts';

/** A state of one node. */
export interface NodeState {
  readonly id: number;
  readonly position: number;
  /** The previous state; null for a node that has just started. */
  readonly parent: NodeState | null;
  readonly event: Event;
  /** Disk ids: the content at startup, and the content that would survive a power loss now. */
  readonly found: number;
  readonly durable: number;
  readonly life: number;
  readonly births: readonly number[];
  readonly next: Map<Event, Transition>;
  readonly hasTimer: boolean;
  /** The time until its next timer. */
  readonly waitsMs: number;
  readonly isSyncing: boolean;
  /** An id for the part of the state that invariants can observe. */
  readonly look: number;
  /** A live node in this state, until it is advanced. */
  live: LiveNode | null;
}

export interface Transition {
  /** The next state; -1 if the event is impossible here. */
  readonly to: number;
  /** The id of a list of message ids. */
  readonly sent: number;
  readonly replies: readonly { readonly request: number; readonly response: Response }[];
  readonly crash: Violation | null;
}

export interface Message {
  readonly from: number;
  readonly to: number;
  readonly body: Json;
}

/** Another path to a known state. */
export interface Merged {
  readonly into: number;
  readonly parent: NodeState;
  readonly event: Event;
}

/** Live nodes take much memory. */
const livingMost = 2000;

const impossible: Transition = { to: -1, sent: 0, replies: [], crash: null };

export class NodeTable {
  readonly states: NodeState[] = [];
  readonly messages: Message[] = [];
  readonly merged: Merged[] = [];
  readonly underTest: ProtocolUnderTest;
  readonly #lists: Lists;
  readonly #texts = new StateTexts();
  readonly #disks: DiskImage[] = [];
  readonly #ids = new Map<string, number>();
  readonly #starts = new Map<string, Transition>();

  constructor(underTest: ProtocolUnderTest, lists: Lists) {
    this.underTest = underTest;
    this.#lists = lists;
  }

  state(id: number): NodeState {
    const state = this.states[id];
    if (state === undefined) throw new RangeError(`no state ${id}`);
    return state;
  }

  /** Where a message goes. */
  receiver(message: number): number {
    return this.messages[message]?.to ?? 0;
  }

  /** The node starts for the first time. */
  first(position: number): Transition {
    return this.#start(position, this.#diskId(emptyImage()), 0);
  }

  step(id: number, event: Event): Transition {
    const state = this.state(id);
    let known = state.next.get(event);
    if (known === undefined) state.next.set(event, (known = this.#make(state, event)));
    return known;
  }

  input(event: Event): Input {
    switch (kindOf(event)) {
      case kinds.message: {
        const message = this.messages[whatOf(event)];
        return {
          kind: 'message',
          from: this.underTest.nodes[message?.from ?? 0] ?? '',
          message: message?.body ?? null,
        };
      }
      case kinds.timer:
        return { kind: 'timer', passMs: whatOf(event) };
      case kinds.wait:
        return { kind: 'wait', passMs: whatOf(event) };
      case kinds.synced:
        return { kind: 'synced' };
      default:
        return { kind: 'request', request: whatOf(event) };
    }
  }

  /** Returns a live node in this state, which the caller may advance. */
  revive(state: NodeState): LiveNode {
    const { live } = state;
    if (live !== null) {
      state.live = null;
      return live;
    }
    const events: Event[] = [];
    for (let at = state; at.parent !== null; at = at.parent) events.push(at.event);
    const again = new LiveNode(this.underTest, state.position, this.#disk(state.found), state.life);
    again.start();
    for (const event of events.reverse()) again.take(this.input(event), isSlow(event));
    // Give its closures the identities that they had the first time.
    if (state.births.length > 0) this.#texts.of(again.protocol, state.births, again.world);
    return again;
  }

  /** A canonical text of a node's output and disk, for comparison. */
  said({ sent, replies }: Output, durable: DiskImage): string {
    const messages = new Set(sent.map(({ to, message }) => to + JSON.stringify(message)));
    return JSON.stringify([[...messages].sort(), replies.map(({ response }) => response), diskText(durable)]);
  }

  #make(state: NodeState, event: Event): Transition {
    const { position, life } = state;
    if (kindOf(event) === kinds.crash) return this.#start(position, state.durable, life + 1);
    const live = this.revive(state);
    const output = live.take(this.input(event), isSlow(event));
    // With nothing to sync, a slow disk behaves like a normal one.
    if (isSlow(event) && !live.isSyncing) return impossible;
    if (!isLost(event)) return this.#transition(position, this.#enter(live, state, event), output);
    if (output.unsynced === null) return impossible;
    const { disk, sent, replies } = output.unsynced;
    const start = this.#start(position, this.#diskId(disk), life + 1);
    const until = { ...output, sent: output.sent.slice(0, sent), replies: output.replies.slice(0, replies) };
    const before = this.#transition(position, start.to, until);
    return { ...before, sent: this.#lists.join(before.sent, start.sent), crash: start.crash };
  }

  #start(position: number, found: number, life: number): Transition {
    const name = `${position}/${found}/${life}`;
    let known = this.#starts.get(name);
    if (known === undefined) {
      const live = new LiveNode(this.underTest, position, this.#disk(found), life);
      const output = live.start();
      const start = { position, found, life };
      this.#starts.set(name, (known = this.#transition(position, this.#enter(live, start), output)));
    }
    return known;
  }

  #transition(from: number, to: number, { sent, replies, crash }: Output): Transition {
    const ids = sent.map(({ to: node, message }) => this.#messageId(from, this.underTest.nodes.indexOf(node), message));
    return { to, sent: this.#lists.idOf([...new Set(ids)]), replies, crash };
  }

  readonly #messageIds = new Map<string, number>();

  #messageId(from: number, to: number, body: Json): number {
    const name = `${from}>${to} ${JSON.stringify(body)}`;
    let id = this.#messageIds.get(name);
    if (id === undefined) {
      this.#messageIds.set(name, (id = this.messages.length));
      this.messages.push({ from, to, body });
    }
    return id;
  }

  #disk(id: number): DiskImage {
    return this.#disks[id] ?? emptyImage();
  }

  #diskId(disk: DiskImage): number {
    const id = this.#numbered(`disk ${diskText(disk)}`, this.#disks.length);
    if (id === this.#disks.length) this.#disks.push(copyOf(disk));
    return id;
  }

  /** Interns `text`, giving it the id `next` if it is new. Only a digest is kept, to save memory. */
  #numbered(text: string, next: number): number {
    const name = hash('sha1', text, 'base64');
    const known = this.#ids.get(name);
    if (known === undefined) this.#ids.set(name, next);
    return known ?? next;
  }

  #looks = 0;

  /** The id of the current state of `live`, which is added if it is new. */
  #enter(
    live: LiveNode,
    from: NodeState | Pick<NodeState, 'position' | 'found' | 'life'>,
    event = eventOf(from.position, kinds.crash),
  ): number {
    const { position, found, life } = from;
    const parent = 'id' in from ? from : null;
    const durable = this.#diskId(live.durable());
    const timers = [...live.timers].map(([name, due]) => [name, Math.round((due - live.nowMs) * 1000)] as const);
    timers.sort(([, a], [, b]) => a - b);
    const around = [
      ...[position, durable, timers, live.isSyncing || live.unsynced[0]?.length !== 0 ? live.unsynced : 0],
      // Its future clock reads and random numbers depend on these.
      ...[live.readsClock ? live.nowMs : -1, life, live.draws],
    ];
    const { text, births } = this.#texts.of(live.protocol, [], live.world);
    const id = this.#numbered(`${JSON.stringify(around)} ${text}`, this.states.length);
    if (id < this.states.length) {
      if (parent !== null) this.merged.push({ into: id, parent, event });
      return id;
    }
    const seen = this.#texts.of(live.protocol.inspect?.() ?? null, null, live.world).text;
    const look = this.#numbered(`look ${position} ${durable} ${seen}`, this.#looks);
    if (look === this.#looks) this.#looks++;
    const state = {
      id,
      position,
      parent,
      event,
      found,
      durable,
      life,
      births,
      look,
      live,
      next: new Map<Event, Transition>(),
      hasTimer: live.timers.size > 0,
      waitsMs: (timers[0]?.[1] ?? Infinity) / 1000,
      isSyncing: live.isSyncing,
    };
    this.states.push(state);
    const oldest = this.#living[id % livingMost];
    if (oldest !== undefined) oldest.live = null;
    this.#living[id % livingMost] = state;
    return id;
  }

  /** The most recent states keep their live nodes, since the search usually continues from them. */
  readonly #living: NodeState[] = [];
}

const diskText = ({ values, logs }: DiskImage): string => JSON.stringify([[...values], [...logs]]);
