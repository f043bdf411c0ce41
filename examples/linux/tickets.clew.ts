/**
 * One service with one race, in Python with Flask, in Rust with tokio, and in Java: it reads the last number before it
 * writes the next. `--set fixed=true` holds a lock meanwhile. First install Flask, or build the Rust or Java program.
 *
 * ```
 * python3 -m pip install flask
 * cargo build --manifest-path examples/linux/rust/Cargo.toml
 * javac examples/linux/java/Tickets.java
 * npx clew fuzz ./examples/linux/tickets.clew.ts --set language=rust
 * ```
 */

import { defineSystem, httpRequest } from 'clew/system';

const here = import.meta.dirname;
const python = ['python3', `${here}/python/tickets.py`];
const others = new Map([
  ['rust', [`${here}/rust/target/debug/tickets`]],
  ['java', ['java', '-cp', `${here}/java`, 'Tickets']],
]);

export const system = defineSystem({
  name: 'tickets',
  workloads: ['unique-ids'],
  sizes: [1],
  // The numbers are in memory, so a restart would hand them out again.
  survives: ['pause', 'slow'],
  port: 8080,
  run: ({ settings: { language, fixed = false } }) => ({
    command: others.get(language as string) ?? python,
    env: fixed === false ? {} : { LOCK: '1' },
  }),
  client: ({ host }) => ({
    async generate(key) {
      const response = await httpRequest(`http://${host}:8080/${key}`, { method: 'POST' });
      return response.json<number>();
    },
  }),
});
