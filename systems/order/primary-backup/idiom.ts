/** Formats primary-backup messages for transcripts and diagrams. */

import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { PrimaryBackupMessage } from './primary-backup.ts';

export const idiom: Idiom = {
  glyph: (role) => (role === 'primary' ? '●' : '○'),
  message(message) {
    const sent = message as unknown as PrimaryBackupMessage;
    if (sent.type === 'stored') {
      return {
        kind: 'stored',
        text: `I have ${sent.count}, and so do all nodes downstream`,
        brief: `has ${sent.count}`,
        routine: false,
      };
    }
    const { first, commands, committed } = sent;
    const what = commands.length === 0 ? 'nothing new' : commands.map(({ f, key = '' }) => `${f} ${key}`).join(', ');
    const text = `after ${first}: ${what}; ${committed} are committed`;
    return { kind: 'update', text, brief: `+${commands.length} after ${first}`, routine: commands.length === 0 };
  },
};
