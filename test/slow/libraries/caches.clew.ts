import { defineSystem, cachesAgree } from 'clew/system';

export const system = defineSystem(cachesAgree({ name: 'caches', module: './toys.mjs', withinS: 2 }));
