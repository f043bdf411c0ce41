// Servers that hand out one number twice. Their responses depend on their paths, and on the times of their files.
import { defineSystem } from 'clew/system';

const here = import.meta.dirname;
const commands = {
  c: [`${here}/server`],
  go: ['go', 'run', '-C', 'go', '.'],
  wasm: ['go', 'run', '-C', 'go', '-tags=portable', '.'],
  java: ['java', '-Xmx32m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', `${here}/server.jar`, 'Server'],
  python: ['/usr/bin/python3', `${here}/server.py`],
  node: ['node', 'server.mjs'],
};

export const system = defineSystem({
  name: 'ids',
  workloads: ['unique-ids'],
  sizes: [1],
  survives: ['pause'],
  port: 8080,
  variations: { language: Object.keys(commands) },
  files: () => ({ 'ids.conf': `home = ${here}\n` }),
  prepare: ({ settings, directory }) =>
    settings.language === 'c' ? [{ command: ['cp', '-p', `${here}/server.c`, directory] }] : [],
  run: ({ settings }) => ({ command: commands[settings.language ?? 'node'], cwd: here }),
  client: ({ host }) => ({
    generate: async () => Number(await (await fetch(`http://${host}:8080/`, { method: 'POST' })).text()),
  }),
});
