/** Formats the chain's messages and blocks for reports. */

import type { ActivitiesIdiom, Idiom } from '../../../src/definitions/protocol.ts';
import { toText, type Transfer } from './blocks.ts';
import type { ChainMessage } from './chain.ts';

const describeTransfer = ({ id, key, from, to, amount }: Transfer): string =>
  `${id} (${key}: ${from} pays ${to} ${amount})`;

const blocks: ActivitiesIdiom = {
  title: 'The tree of blocks',
  legend:
    'A bar is a block, until the next one on it; a row below is a branch, with the number of its blocks. A branch ends where the last of its nodes left it for a longer chain. A block is green if it is in the chain of any node, so two green branches mean that nodes disagree.',
  states: { 'in the chain': 'green', 'left for a longer chain': 'amber' },
};

export const idiom: Idiom = {
  glyph: () => '·',
  blocks,
  legend: 'Block 17 by n3 is the 17th of its chain, and n3 has found it.',
  message(message) {
    const sent = message as unknown as ChainMessage;
    if (sent.type === 'ask')
      return { kind: 'ask', text: 'send me the blocks after these', brief: 'ask', routine: true };
    if (sent.type === 'transfers') {
      const text = `transfer ${sent.transfers.map(describeTransfer).join(', ')}`;
      return {
        kind: 'transfers',
        text,
        brief: `transfer ${sent.transfers.map(({ id }) => id).join(' ')}`,
        routine: false,
      };
    }
    const text = sent.blocks.map((block) => {
      const transfers = block.transfers.map(({ id }) => id).join(', ');
      return `block ${toText(block)}${transfers === '' ? '' : ` with ${transfers}`}`;
    });
    return {
      kind: 'blocks',
      text: text.join('; '),
      brief: sent.blocks.map(({ height }) => height).join(' '),
      routine: false,
    };
  },
};
