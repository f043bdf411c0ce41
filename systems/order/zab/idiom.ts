/** Formats Zab for reports, in the paper's terms. A history shows the epoch in which each transaction was broadcast. */

import { heldLog } from '../../parts/held.ts';
import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { Part, ZabMessage } from './messages.ts';
import type { ZabState } from './process.ts';

const glyphs: Readonly<Record<string, string>> = { leader: '●', broadcast: '○', discovery: '◌', synchronization: '◐' };

export const idiom: Idiom = {
  look({ state }) {
    if (state === null) return {};
    const { phase, isLeader, promised, history, deliveries } = state as ZabState;
    const { forgotten, length } = history;
    const entries = Array.from({ length: length - forgotten }, (_, i) =>
      String(history.at(forgotten + 1 + i)?.epoch ?? '?'),
    );
    return {
      role: isLeader ? 'leader' : phase,
      leads: isLeader,
      term: promised.epoch,
      log: { compacted: forgotten, entries },
      committed: deliveries.count,
    };
  },
  glyph: (role) => glyphs[role] ?? '?',
  message(message) {
    const zab = message as unknown as ZabMessage;
    const routine = zab.type === 'oracle' || ((zab.type === 'commit' || zab.type === 'ack') && zab.sentAt !== null);
    return { kind: zab.type, text: toText(zab), brief: inBrief(zab), routine };
  },
  electionTimer: 'election',
  legend: 'Transaction 5 of epoch 2 is 5:2.',
  term: 'epoch',
  holdings: {
    place: 'transaction',
    legend:
      'A cell is a transaction in the process’s history, by the epoch in which it was broadcast; filled: delivered there.',
    look(state, most) {
      const { history, deliveries } = state as ZabState;
      const at = (counter: number) => {
        const { epoch, command } = history.at(counter) ?? {};
        return command === undefined ? undefined : { round: String(epoch), command };
      };
      return heldLog({ compacted: history.forgotten, last: history.length, at, decided: deliveries.count }, most);
    },
  },
};

const lastOf = ({ after, transactions }: Part): number => after + transactions.length;

function toText(message: ZabMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'do you have a leader?';
    case 'pre-vote-granted':
      return 'no, none';
    case 'oracle':
      return 'I lead, or will';
    case 'cepoch':
      return `CEPOCH: I have promised epoch ${message.epoch}`;
    case 'newepoch':
      return `NEWEPOCH ${message.epoch}`;
    case 'ack-e': {
      const [epoch, counter] = message.last;
      return `ACK-E ${message.epoch}: my history is of epoch ${message.currentEpoch}, up to ${counter}:${epoch}`;
    }
    case 'newleader':
      return `NEWLEADER ${message.epoch}: its history goes up to ${lastOf(message.history)}`;
    case 'ack-ld':
      return `ACK-LD ${message.epoch}: I have it up to ${message.upTo}`;
    case 'propose': {
      const { after, transactions, epoch } = message;
      const many = transactions.length === 1 ? '' : ` to ${after + transactions.length}`;
      return `propose ${after + 1}${many} in epoch ${epoch}`;
    }
    case 'ack':
      return `ACK: I have the history of epoch ${message.epoch} up to ${message.upTo}`;
    case 'commit':
      return `COMMIT up to ${message.upTo} in epoch ${message.epoch}`;
  }
}

function inBrief(message: ZabMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'leader?';
    case 'pre-vote-granted':
      return 'none';
    case 'oracle':
      return 'I lead';
    case 'cepoch':
      return `promised e${message.epoch}`;
    case 'newepoch':
      return `new e${message.epoch}`;
    case 'ack-e':
      return `has ${message.last[1]}:${message.last[0]} of e${message.currentEpoch}`;
    case 'newleader':
      return `history to ${lastOf(message.history)}, e${message.epoch}`;
    case 'ack-ld':
    case 'ack':
      return `has ${message.upTo}, e${message.epoch}`;
    case 'propose':
      return `propose ${message.after + message.transactions.length}, e${message.epoch}`;
    case 'commit':
      return `commit ${message.upTo}, e${message.epoch}`;
  }
}
