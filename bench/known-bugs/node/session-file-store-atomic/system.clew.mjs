import { defineSystem, newId, resultOf } from 'clew/system';
import * as fc from 'fast-check';

class Sessions {
  users = new Map();
  signIn(name) {
    const cookie = newId();
    this.users.set(cookie, name);
    return cookie;
  }
  whoAmI(cookie) {
    return this.users.get(cookie) ?? null;
  }
}

export const system = defineSystem({
  name: 'sessions',
  port: 3000,
  sizes: [1],
  // The package syncs nothing, so it does not promise that a session outlasts a power cut.
  survives: ['kill', 'pause', 'partition', 'packet'],
  run: ({ directory }) => ({ command: ['node', 'server.mjs'], env: { DATA: directory } }),
  operations: {
    signIn: {
      arguments: [fc.constantFrom('ada', 'bob', 'cy')],
      async call({ post }, name) {
        const { headers } = await post('/session', { name }, { full: true });
        return headers.get('set-cookie').split(';')[0];
      },
    },
    whoAmI: { arguments: [resultOf('signIn')], call: ({ get }, cookie) => get('/session', { headers: { cookie } }) },
  },
  promise: Sessions,
});
