/** The servers of this folder. The setting `program` is the path of one, and `mode=unsafe` turns its bug on. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { defineSystem } from '../../../src/definitions/define.ts';

export const system = defineSystem({
  name: 'sets',
  workloads: ['set'],
  sizes: [1],
  port: 7000,
  badDisk: { survives: ['errors', 'hangs'], onRequest: true },
  run({ settings }) {
    const { program = `${import.meta.dirname}/group-commit.mjs`, mode = 'safe' } = settings as Record<string, string>;
    return { command: [...(program.endsWith('.mjs') ? ['node'] : []), program, mode] };
  },
  async client({ host }) {
    const socket = connect(7000, host).on('error', () => undefined);
    await once(socket, 'connect');
    const reader = createInterface(socket).on('error', () => undefined);
    const lines = reader[Symbol.asyncIterator]();
    async function request(line: string): Promise<number[]> {
      socket.write(`${line}\n`);
      const words = String((await lines.next()).value)
        .trim()
        .split(' ');
      if (words.pop() !== 'ok') throw new Error('the response is incomplete');
      return words.map(Number);
    }
    return {
      add: (key, element) => request(`add ${key} ${Number(element)}`),
      read: (key) => request(`read ${key}`),
      close: () => socket.destroy(),
    };
  },
});
