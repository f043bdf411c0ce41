/** Stops `npm ci`, `npm test` and the gate with one sentence on a Node that is too old, before a tool fails on it. */

// npx prepares a checkout before it starts the launcher, which checks too. It would hide a failure here, and then stay broken.
const isForNpx = process.env['npm_command'] === 'exec' && process.env['npm_lifecycle_event'] === 'prepare';

if (!isForNpx)
  import('../src/core/require-node.mjs').catch((/** @type {Error} */ error) => {
    console.error(error.message);
    process.exitCode = 1;
  });
