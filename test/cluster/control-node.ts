/** A separate control process that starts a cluster, exercises it and stops it. It prints each phase as it begins. */

import { clusterOf } from '../../src/runner/build/create-cluster.ts';
import { provideEntries } from '../../src/core/user-modules.ts';
import { normalize } from '../../src/definitions/definition.ts';
import type { System } from '../../src/definitions/protocol.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';
import type { ControlOptions } from './killed-control.ts';

provideEntries();
const { cluster: kind, module, runId } = JSON.parse(process.argv[2] ?? '') as ControlOptions;
const { system } = (await import(module)) as { readonly system: System | ServerSystem };
const say = (text: string): void => void process.stdout.write(`${text}\n`);

const plan = { cluster: kind, mutant: null, settings: {}, nodes: ['n1', 'n2', 'n3'], seed: 1, simulator: {} };
const cluster = await clusterOf(plan, { system: normalize(system), module }, { runId, directory: null });
const { faults } = cluster;
say('starting');
await cluster.start();
say('running');
await faults.cut([['n1', 'n2']]);
if (faults.capabilities.delay === true) await faults.shape([{ edges: [['n1', 'n3']], delayMs: 5 }]);
await faults.pause('n3');
await faults.kill('n1');
if (faults.capabilities.power === true) await faults.losePower?.('n1');
await faults.start('n1');
await faults.skew('n2', { offsetMs: 1000, rate: 1 });
say('stopping');
await cluster.stop();
say('stopped');
