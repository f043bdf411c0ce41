import { defineSystem, eachMessageArrives } from 'clew/system';

export const system = defineSystem(eachMessageArrives({ name: 'messages', module: './toys.mjs', withinS: 2 }));
