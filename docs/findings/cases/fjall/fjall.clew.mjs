import { defineSystem } from 'clew/system';
import { registers } from '../registers/registers.mjs';

export const system = defineSystem({
  ...registers,
  name: 'fjall',
  run: () => ({ command: [`${import.meta.dirname}/target/debug/registers`] }),
});
