import { defineSystem } from 'clew/system';
import { etcd, filesWith } from './etcd.mjs';
import { system as example } from './node_modules/clew/examples/etcd-model.ts';

export const system = defineSystem({ ...example, run: etcd.run, files: filesWith({ 'bcrypt-cost': 4 }) });
