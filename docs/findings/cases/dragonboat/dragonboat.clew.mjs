// Build it first, in this folder: CGO_ENABLED=0 go build -o target/ .
import { defineSystem } from 'clew/system';
import { lists, runProgram, transfer } from '../lists/lists.mjs';

export const system = defineSystem({
  ...lists,
  run: runProgram(`${import.meta.dirname}/target/lists`),
  name: 'dragonboat',
  faultCommands: { transfer },
});
