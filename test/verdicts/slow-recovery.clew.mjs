import { defineSystem, Refused } from 'clew/system';
import { system as ids } from './ids.clew.mjs';

let firstCallMs;

/** An outage begins during the first scenario, which only kills, and outlasts the 50 s of a default test. */
function isDown() {
  firstCallMs ??= performance.now();
  const seconds = (performance.now() - firstCallMs) / 1000;
  return seconds > 1 && seconds < 52;
}

export const system = defineSystem({
  ...ids,
  claims: [],
  recoversWithinS: 60,
  survives: ['kill', 'packet'],
  excludedFaults: ['refused'],
  client: (node) => ({
    generate: () => (isDown() ? Promise.reject(new Refused('recovering')) : ids.client(node).generate()),
  }),
});
