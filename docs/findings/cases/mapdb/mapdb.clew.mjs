import { defineSystem } from 'clew/system';
import { java, registers } from '../registers/registers.mjs';

export const system = defineSystem({ ...registers, name: 'mapdb', run: () => java('MapDbServer') });
