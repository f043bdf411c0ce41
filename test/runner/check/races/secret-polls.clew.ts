import { defineSystem } from 'clew/system';
import { service } from './polls.clew.ts';

export const system = defineSystem({ ...service, operations: { vote: { call: ({ post }) => post('/vote/first') } } });
