// Build it first, in this folder: cargo build --release --locked
import { defineSystem } from 'clew/system';
import { lists, runProgram } from '../lists/lists.mjs';

export const system = defineSystem({
  ...lists,
  run: runProgram(`${import.meta.dirname}/target/release/lists`),
  name: 'openraft',
  // By default openraft orders leaders by term and node, so a term may have several.
  claims: ['replicas-agree', 'majority-progress', 'monotonic-terms'],
});
