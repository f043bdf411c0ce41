import { defineSystem } from 'clew/system';
import { registers } from '../registers/registers.mjs';

export const system = defineSystem({ ...registers, name: 'pogreb', run: () => ({ command: ['go', 'run', '.'] }) });
