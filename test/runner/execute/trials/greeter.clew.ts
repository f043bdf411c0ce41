/** The definition of `greeter.mjs`. */

import { defineSystem } from 'clew/system';

const program = (variant: string) => ({ command: ['node', `${import.meta.dirname}/greeter.mjs`, variant] });

class Greeter {
  shouts = 0;
  shout() {
    this.shouts++;
    return 'SHOUT';
  }
  ping() {
    return 'PING';
  }
}

export const system = defineSystem({
  name: 'greeter',
  sizes: [2, 1],
  port: 8080,
  // Its service has no timeouts, so it would wait for good for a machine that is cut off or without power.
  survives: ['kill', 'connection'],
  needs: { capitals: { port: 7000, run: () => program('server') } },
  run: ({ settings: { bug = 'none' } }) => program(bug as string),
  everyNodeRecovers: true,
  everyCallReturns: true,
  each: 'room',
  operations: { shout: { call: ({ post }) => post('/shout') }, ping: { call: ({ get }) => get('/ping') } },
  promise: Greeter,
});
