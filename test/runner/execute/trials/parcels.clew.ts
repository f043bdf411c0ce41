/** The definition of `parcels.mjs`. */

import { defineSystem, newId, resultOf, type Http } from 'clew/system';

const step = (action: string) => ({
  arguments: [resultOf('create')] as const,
  call: ({ post }: Http, id: string) => post(`/${action}/${id}`),
});

class Parcels {
  steps = new Map<string, number>();
  create() {
    const id = newId();
    this.steps.set(id, 0);
    return id;
  }
  advance(id: string, to: number) {
    if (this.steps.get(id) !== to - 1) throw new Error('not now');
    this.steps.set(id, to);
    return true;
  }
  weigh(id: string) {
    return this.advance(id, 1);
  }
  send(id: string) {
    return this.advance(id, 2);
  }
  lose(id: string) {
    return this.advance(id, 3);
  }
  claim(id: string) {
    return this.advance(id, 4);
  }
  nap() {
    return true;
  }
}

export const system = defineSystem({
  name: 'parcels',
  sizes: [1],
  port: 8080,
  // It never syncs its files.
  survives: ['kill', 'pause'],
  run: ({ directory, settings }) => ({
    command: ['node', `${import.meta.dirname}/parcels.mjs`, directory, settings['fixed'] === true ? 'fixed' : 'buggy'],
  }),
  operations: {
    create: { call: ({ post }) => post('/create') },
    weigh: step('weigh'),
    send: step('send'),
    lose: step('lose'),
    claim: step('claim'),
    nap: { call: ({ post }) => post('/nap'), weight: 0.2, atTheEnd: false, mayBeHeld: false },
  },
  promise: Parcels,
});
