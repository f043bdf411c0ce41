import { defineSystem } from 'clew/system';
import { clusterOf } from './cluster.mjs';

const migration = ({ first, last, target }) => [target, `CLUSTER MIGRATION IMPORT ${first} ${last}`];

export const system = defineSystem(clusterOf('redis', migration));
