import { defineSystem } from 'clew/system';
import { python, registers } from '../registers/registers.mjs';

export const system = defineSystem({
  ...registers,
  name: 'unqlite',
  run: () => python(`${import.meta.dirname}/server.py`),
});
