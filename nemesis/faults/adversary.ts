/**
 * The adversary fault for asynchronous protocols: a scheduler, supplied by the system, reads all messages and delays
 * them as harmfully as it can.
 */

import { count } from '../../src/history/format.ts';
import type { Evidence, FaultKind } from '../fault.ts';

export const adversary: FaultKind = {
  name: 'adversary',
  description: 'lets an adversary read all messages and decide when they arrive',
  colour: '#8c4a2f',
  needs: ['adversary'],
  repeating: ['scheduler'],
  shapes: (_nodes, capabilities) => (capabilities.adversary === true ? ['scheduler'] : []),
  draw: (_random, _nodes, shape) => ({ shape }),
  async apply(_plan, target) {
    const { release, effectCount } = await target.hold({ kind: 'adversary' });
    return {
      done: {},
      async observe(): Promise<Evidence> {
        const messages = (await effectCount?.()) ?? 0;
        if (messages > 0) return { effect: 'observed', detail: `${count(messages, 'message')} had to wait` };
        return { effect: 'unknown', detail: 'the adversary delayed no message' };
      },
      async undo() {
        await release();
        return undefined;
      },
    };
  },
};
