/**
 * Formats Multi-Paxos for reports, in the paper's terms. The log shows the round in which each slot's value was
 * accepted.
 */

import { heldLog } from '../../parts/held.ts';
import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { Ballot } from './accepted.ts';
import type { PaxosMessage, PaxosState } from './multi-paxos.ts';

const glyphs: Readonly<Record<string, string>> = { leader: '●', candidate: '◐', follower: '○' };

export const idiom: Idiom = {
  look({ state }) {
    if (state === null) return {};
    const { role, promised, accepted, deliveries } = state as PaxosState;
    const { forgotten, last } = accepted;
    const entries = Array.from({ length: last - forgotten }, (_, i) => {
      const proposal = accepted.get(forgotten + 1 + i);
      return proposal === undefined ? '·' : String(proposal.ballot[0]);
    });
    const log = { compacted: forgotten, entries };
    return { role, leads: role === 'leader', term: promised[0], log, committed: deliveries.count };
  },
  glyph: (role) => glyphs[role] ?? '?',
  message(message) {
    const paxos = message as unknown as PaxosMessage;
    const routine = paxos.type === 'chosen' || paxos.type === 'learned';
    return { kind: paxos.type, text: toText(paxos), brief: inBrief(paxos), routine };
  },
  electionTimer: 'election',
  legend: 'Slot 5 with a value of round 2 is 5:2; a dot is a slot in which nothing was accepted.',
  term: 'ballot',
  holdings: {
    place: 'slot',
    legend: 'A cell is what an acceptor has accepted, by its ballot; filled: the node has learned that it is chosen.',
    look(state, most) {
      const { accepted, deliveries } = state as PaxosState;
      const at = (slot: number) => {
        const { ballot, value } = accepted.get(slot) ?? {};
        return ballot === undefined ? undefined : { round: ballot.join(' '), command: value ?? null };
      };
      return heldLog({ compacted: accepted.forgotten, last: accepted.last, at, decided: deliveries.count }, most);
    },
  },
};

const named = ([round, proposer]: Ballot): string => `${round} of ${proposer}`;

const listed = (slots: readonly number[]): string =>
  slots.length > 3 ? `${slots[0] ?? ''} to ${slots.at(-1) ?? ''}` : slots.join(' ');

const formatSlots = (slots: readonly number[]): string => `${slots.length === 1 ? 'slot' : 'slots'} ${listed(slots)}`;

function toText(message: PaxosMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'do you have a leader?';
    case 'pre-vote-granted':
      return 'no, none';
    case 'prepare':
      return `prepare ballot ${named(message.ballot)}, for slots above ${message.above}`;
    case 'promise': {
      const { ballot, accepted, snapshot } = message;
      const places = accepted.map((proposal) => `${proposal.slot}:${proposal.ballot[0]}`);
      const from = snapshot === null ? '' : `; a snapshot up to ${snapshot.slot}`;
      return `promised for ballot ${named(ballot)}; accepted: ${places.length === 0 ? 'nothing' : places.join(' ')}${from}`;
    }
    case 'accept':
      return `accept in ballot ${named(message.ballot)}: ${formatSlots(message.values.map(([slot]) => slot))}`;
    case 'accepted':
      return `accepted in ballot ${named(message.ballot)}: ${formatSlots(message.slots)}`;
    case 'refused':
      return `no; I have promised ballot ${named(message.promised)}`;
    case 'chosen':
      return `I lead ballot ${named(message.ballot)}; chosen up to ${message.upTo}`;
    case 'learned':
      return `I have learned up to ${message.upTo}`;
    case 'snapshot':
      return `snapshot up to ${message.snapshot.slot}`;
  }
}

function inBrief(message: PaxosMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'leader?';
    case 'pre-vote-granted':
      return 'none';
    case 'prepare':
      return `prepare, b${message.ballot[0]}`;
    case 'promise':
      return `promise ${message.accepted.length}, b${message.ballot[0]}`;
    case 'accept':
      return `accept ${listed(message.values.map(([slot]) => slot))}, b${message.ballot[0]}`;
    case 'accepted':
      return `accepted ${listed(message.slots)}, b${message.ballot[0]}`;
    case 'refused':
      return `promised b${message.promised[0]}`;
    case 'chosen':
      return `chosen ${message.upTo}`;
    case 'learned':
      return `learned ${message.upTo}`;
    case 'snapshot':
      return `snapshot to ${message.snapshot.slot}`;
  }
}
