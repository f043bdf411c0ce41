import { defineSystem, fileStaysWhole } from 'clew/system';

export const system = defineSystem(fileStaysWhole({ name: 'files', module: './files.mjs' }));
