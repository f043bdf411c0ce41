/** Stops `npm ci`, `npm test` and the gate with one sentence on a Node that is too old, before a tool fails on it. */

import('../src/core/require-node.mjs').catch((/** @type {Error} */ error) => {
  console.error(error.message);
  process.exitCode = 1;
});
