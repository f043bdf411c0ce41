import { defineSystem, forgetsForGood } from 'clew/system';

export const system = defineSystem(forgetsForGood({ name: 'invalidation', module: './adapter.mjs' }));
