import { defineSystem, newId, redis, resultOf } from 'clew/system';
import * as fc from 'fast-check';

class Sessions {
  users = new Map();
  signIn(name) {
    const cookie = newId();
    this.users.set(cookie, name);
    return cookie;
  }
  signOut(cookie) {
    this.users.delete(cookie);
  }
  whoAmI(cookie) {
    return this.users.get(cookie) ?? null;
  }
}

export const system = defineSystem({
  name: 'sessions',
  port: 3000,
  sizes: [2],
  needs: { redis: redis() },
  run: () => ({ command: ['node', 'server.mjs'] }),
  operations: {
    signIn: {
      arguments: [fc.constantFrom('ada', 'bob', 'cy')],
      async call({ post }, name) {
        const { headers } = await post('/session', { name }, { full: true });
        return headers.get('set-cookie').split(';')[0];
      },
    },
    signOut: { arguments: [resultOf('signIn')], call: ({ del }, cookie) => del('/session', { headers: { cookie } }) },
    whoAmI: { arguments: [resultOf('signIn')], call: ({ get }, cookie) => get('/session', { headers: { cookie } }) },
  },
  promise: Sessions,
});
