/** A correct service whose tokens are salted hashes. It uses WebCrypto before its only step. */

import { defineSystem } from 'clew/system';

const path = process.env['LOGIN_PATH'] ?? '/unset';

export const system = defineSystem({
  name: 'hashing',
  sizes: [1],
  port: 8080,
  run: ({ directory }) => ({ command: ['node', `${import.meta.dirname}/hashing.mjs`], cwd: directory }),
  operations: { login: { call: ({ post }) => post(path) } },
});
