import { clientProgram } from 'clew/system';
import { system as base } from './clients.clew.ts';

export const system = {
  ...base,
  client: clientProgram({ command: ['node', 'program.mjs'], cwd: import.meta.dirname }),
};
