import { defineSystem } from 'clew/system';
import { base } from './use/parts.mjs';

export const system = defineSystem({
  ...base,
  name: 'loads',
  run: ({ settings }) => ({ command: ['node', `${import.meta.dirname}/loads.mjs`, settings.bug ?? 'none'] }),
});
