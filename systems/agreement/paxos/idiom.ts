/** Formats Paxos messages and state for reports, in the paper's terms. */

import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { PaxosMessage, PaxosState } from './paxos.ts';

export const idiom: Idiom = {
  glyph: () => '·',
  message(message) {
    const paxos = message as unknown as PaxosMessage;
    const { text, brief } = describe(paxos);
    return { kind: paxos.type, text: `${paxos.key}: ${text}`, brief, routine: false };
  },
  legend: 'b7 is ballot 7.',
  term: 'ballot',
  holdings: {
    place: 'ballot',
    legend:
      'A cell is the value that an acceptor has accepted in a ballot; filled: the node has learned that it is chosen.',
    look(state, most) {
      const { acceptors, chosen } = state as PaxosState;
      const accepted = [...acceptors].filter(([, { accepted: ballot }]) => ballot >= 0).slice(-most);
      const places = accepted.map(([key, { accepted: ballot, value }]) => {
        const what = JSON.stringify(value);
        return [
          `${key}, ${ballot}`,
          [{ what, round: what, isDecided: JSON.stringify(chosen.get(key)) === what }],
        ] as const;
      });
      return { from: 0, places: new Map(places) };
    },
  },
};

function describe(message: PaxosMessage): { readonly text: string; readonly brief: string } {
  switch (message.type) {
    case 'prepare':
      return { text: `promise me ballot ${message.ballot}`, brief: `prepare b${message.ballot}` };
    case 'promise': {
      const { ballot, accepted, value } = message;
      const past =
        accepted < 0 ? 'I have accepted nothing' : `I accepted ${JSON.stringify(value)} in ballot ${accepted}`;
      return { text: `ballot ${ballot} is promised; ${past}`, brief: `promise b${ballot}` };
    }
    case 'accept': {
      const value = JSON.stringify(message.value);
      return { text: `accept ${value} in ballot ${message.ballot}`, brief: `accept ${value} b${message.ballot}` };
    }
    case 'accepted': {
      const value = JSON.stringify(message.value);
      return {
        text: `${value} is accepted in ballot ${message.ballot}`,
        brief: `accepted ${value} b${message.ballot}`,
      };
    }
    case 'preempted':
      return { text: `no; ballot ${message.promised} is promised`, brief: `no: b${message.promised}` };
    case 'chosen':
      return { text: `${JSON.stringify(message.value)} is chosen`, brief: `chosen ${JSON.stringify(message.value)}` };
  }
}
