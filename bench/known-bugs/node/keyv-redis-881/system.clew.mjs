import { defineSystem, redis } from 'clew/system';
import * as fc from 'fast-check';

class Preferences {
  chosen = null;
  setTheme(theme) {
    this.chosen = theme;
  }
  unsetTheme() {
    this.chosen = null;
  }
  reset() {
    this.chosen = null;
  }
  theme() {
    return this.chosen;
  }
}

export const system = defineSystem({
  name: 'preferences',
  sizes: [1, 2],
  port: 3000,
  needs: { redis: redis() },
  run: () => ({ command: ['node', 'server.mjs'] }),
  each: 'team',
  operations: {
    setTheme: {
      arguments: [fc.constantFrom('light', 'dark', 'sepia')],
      call: ({ put, team }, value) => put(`/teams/${team}/theme`, { value }),
    },
    unsetTheme: { call: ({ del, team }) => del(`/teams/${team}/theme`) },
    reset: { call: ({ del, team }) => del(`/teams/${team}`) },
    theme: { call: ({ get, team }) => get(`/teams/${team}/theme`) },
  },
  promise: Preferences,
});
