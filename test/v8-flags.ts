/**
 * The tests keep all cores busy, so CPU time is what counts. These flags save a sixth of it: fewer garbage collections, none of them in
 * parallel, and no optimizing compiler for code that one short test uses.
 */
export const v8Flags = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
  '--invocation-count-for-maglev=4000',
  '--invocation-count-for-maglev-osr=1000',
  '--invocation-count-for-turbofan=100000',
  '--invocation-count-for-osr=20000',
];
