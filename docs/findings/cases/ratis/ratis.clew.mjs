import { defineSystem } from 'clew/system';
import { javaLists } from '../java-lists/definition.mjs';
import { frequentSnapshots, timeouts } from './properties.mjs';

export const system = defineSystem(javaLists('ratis', { ...timeouts, ...frequentSnapshots }));
