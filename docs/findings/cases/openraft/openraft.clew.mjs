// Build it first, in this folder: cargo build --release --locked
import { defineSystem } from 'clew/system';
import { lists } from '../lists/lists.mjs';

export const system = defineSystem({
  ...lists(`${import.meta.dirname}/target/release/lists`),
  name: 'openraft',
  // By default openraft orders leaders by term and node, so a term may have several.
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
});
