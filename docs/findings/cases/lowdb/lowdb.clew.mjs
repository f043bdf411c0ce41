import { defineSystem, fileStaysWhole } from 'clew/system';

export const system = defineSystem(fileStaysWhole({ name: 'lowdb', module: './adapter.mjs' }));
