import { defineSystem } from 'clew/system';
import { clusterOf } from './cluster.mjs';

const migration = ({ first, last, source, target }) => [
  source,
  `CLUSTER MIGRATESLOTS SLOTSRANGE ${first} ${last} NODE ${target.id}`,
];

export const system = defineSystem(clusterOf('valkey', migration));
