import { defineSystem } from 'clew/system';
import { lists, runProgram, transfer } from './lists.mjs';

export const system = defineSystem({
  ...lists,
  name: 'dragonboat',
  sizes: [3, 5],
  run: runProgram(`${import.meta.dirname}/env/bin/lists`),
  faultCommands: { transfer },
  badDisk: { survives: ['errors', 'hangs', 'corruption'] },
});
