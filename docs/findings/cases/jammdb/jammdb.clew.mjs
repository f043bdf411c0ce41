import { defineSystem } from 'clew/system';
import { registers } from '../registers/registers.mjs';

export const system = defineSystem({
  ...registers,
  name: 'jammdb',
  survives: ['kill', 'power'],
  run: () => ({ command: [`${import.meta.dirname}/target/debug/registers`] }),
});
