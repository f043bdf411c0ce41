/** `clew/system` and `clew/fault`: a definition that holds its workloads and a script of faults. */

import { faultScript, type ScriptStep } from 'clew/fault';
import { defineSystem } from 'clew/system';
import { defineWorkload } from 'clew/workload';
import { system as plain } from '../server.ts';

const extended = defineWorkload({
  name: 'extended',
  extends: 'register',
  checkers: {
    busy: (_, { allCalls }) => (allCalls.length > 0 ? [] : { valid: 'unknown', reason: 'there was no call' }),
  },
});

const steps: ScriptStep[] = [
  { start: 'pause' },
  { waitS: 0.5 },
  { stop: 'pause' },
  { start: 'kill', at: 'same', forS: 0.5 },
  { start: 'quiet' },
  { waitS: 1 },
  { stop: 'all' },
];

export const system = defineSystem({
  name: 'suite',
  workloads: ['./cells.ts', extended],
  survives: ['kill', 'pause', faultScript({ name: 'pause-then-kill', steps })],
  sizes: [1],
  port: 8080,
  consistency: 'linearizable',
  everyNodeUpdates: true,
  files: ({ name }) => ({ 'name.txt': name }),
  run: () => ({ command: ['node', `${import.meta.dirname}/../server.mjs`] }),
  client: plain.client,
});
