/** Formats the causal store for reports. A node's log lists its writes in delivery order, each as sender and number. */

import { clockDialect } from '../../parts/clock-dialect.ts';
import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { CausalState } from './causal-store.ts';
import { numberOf, type CausalMessage, type Write } from './messages.ts';

const nameOf = (write: Write): string => `${write.sender}.${numberOf(write)}`;

export const idiom: Idiom = {
  copies: {
    look: (state) =>
      new Map([...(state as CausalState).versions].map(([key, { time, sender }]) => [key, `${time} ${sender}`])),
  },
  look({ disk }) {
    const { first = 0, records = [] } = disk.logs.get('writes') ?? {};
    const entries = (records as readonly Write[]).map(nameOf);
    return { log: { compacted: first, entries } };
  },
  glyph: () => '·',
  message(message) {
    const causal = message as unknown as CausalMessage;
    if (causal.type === 'have') {
      const counts = Object.entries(causal.vt).map(([node, count]) => `${node}.${count}`);
      const text = counts.join(' ') || 'nothing';
      return { kind: 'have', text: `I have ${text}`, brief: `has ${text}`, routine: true };
    }
    const writes = causal.writes.map((write) => `${nameOf(write)} (${write.key} = ${JSON.stringify(write.value)})`);
    return {
      kind: 'writes',
      text: `writes ${writes.join(', ')}${causal.more ? ', and there are more' : ''}`,
      brief: causal.writes.map((write) => `${nameOf(write)} ${write.key}=${JSON.stringify(write.value)}`).join(', '),
      routine: false,
    };
  },
  dialect: clockDialect,
};
