import { defineSystem } from 'clew/system';
import { etcd } from './etcd.mjs';

export const system = defineSystem({ ...etcd, badDisk: { ...etcd.badDisk, onRequest: false } });
