import { defineSystem, Refused } from 'clew/system';
import { system as ids } from './ids.clew.mjs';

let firstCallMs;

/** An outage begins after the essential scenarios, and outlasts the 50 s of a default test. */
function isDown() {
  firstCallMs ??= performance.now();
  const seconds = (performance.now() - firstCallMs) / 1000;
  return seconds > 33 && seconds < 52;
}

export const system = defineSystem({
  ...ids,
  claims: [],
  recoversWithinS: 20,
  survives: ['kill', 'packet'],
  excludedFaults: ['refused'],
  client: (node) => ({
    generate: () => (isDown() ? Promise.reject(new Refused('recovering')) : ids.client(node).generate()),
  }),
});
