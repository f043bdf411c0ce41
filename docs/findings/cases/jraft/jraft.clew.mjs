import { defineSystem } from 'clew/system';
import { javaLists } from '../java-lists/definition.mjs';

export const system = defineSystem(javaLists('jraft', { snapshotS: 2 }));
