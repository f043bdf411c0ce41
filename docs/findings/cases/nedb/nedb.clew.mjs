import { defineSystem, fileStaysWhole } from 'clew/system';

export const system = defineSystem(fileStaysWhole({ name: 'nedb', module: './adapter.mjs' }));
