/** Formats the quorum lock's messages for reports. */

import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { QuorumLockMessage } from './messages.ts';

export const idiom: Idiom = {
  glyph: () => '·',
  message(message) {
    const sent = message as unknown as QuorumLockMessage;
    const { text, brief } = toText(sent);
    return { kind: sent.type, text: 'key' in sent ? `${sent.key}: ${text}` : text, brief, routine: false };
  },
  legend: '#7 is token 7.',
};

interface Summary {
  readonly text: string;
  readonly brief: string;
}

function toText(message: QuorumLockMessage): Summary {
  switch (message.type) {
    case 'lock': {
      const { token } = message.holder;
      return { text: `may token ${token} have it?`, brief: `lock #${token}` };
    }
    case 'renew':
      return { text: `token ${message.token} wants more time`, brief: `renew #${message.token}` };
    case 'release':
      return { text: `token ${message.token} gives it back`, brief: `release #${message.token}` };
    case 'observe':
      return { text: 'who has it?', brief: 'observe' };
    case 'vote': {
      const { isYes, highest, holder } = message;
      const has = holder === null ? 'I have not voted' : `token ${holder.token} has my vote`;
      return {
        text: `${isYes ? 'yes' : `no, ${has}`}; the last was ${highest}`,
        brief: isYes ? 'yes' : `no, #${highest}`,
      };
    }
    case 'read':
      return { text: 'what is written?', brief: 'read' };
    case 'write': {
      const { token, value } = message.guarded;
      return { text: `token ${token} writes ${JSON.stringify(value)}`, brief: `write #${token}` };
    }
    case 'result': {
      const { response } = message;
      const text = response.type === 'fail' ? `no, ${response.error}` : JSON.stringify(response);
      return { text, brief: response.type };
    }
  }
}
