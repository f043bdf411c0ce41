import { defineSystem } from 'clew/system';
import { python, registers } from '../registers/registers.mjs';

export const system = defineSystem({
  ...registers,
  name: 'diskcache',
  survives: ['kill', 'pause'],
  run: () => python(`${import.meta.dirname}/server.py`),
});
