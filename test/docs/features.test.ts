import { it } from 'vitest';
import { featuresOf, type Features, type TestTarget } from '../../src/runner/resolve/features.ts';
import { loadAnySystem } from '../../src/runner/resolve/extensions.ts';
import { workloadOf, workloads } from '../../src/workloads/index.ts';
import type { Definition } from '../../src/definitions/definition.ts';
import { expectGenerated } from './generated.ts';

const columns: Partial<Record<keyof Features, string>> = {
  failOver: '[failovers](claims.md#fault-scenarios)',
  outlastTimeouts: '[long outages](claims.md#without-a-status)',
  directLoad: '[directed load](#the-load)',
  stopAtSites: '[sites](#faults-at-sites)',
  holdCalls: '[held calls](#held-calls)',
};

async function row(title: string, name: string, target: Partial<TestTarget> = {}, fields = {}): Promise<string> {
  const system = { ...(await loadAnySystem(name)).system, ...fields } as Definition;
  const workload = workloadOf(system, system.workloads[0] ?? '') as TestTarget['workload'];
  const on = (cluster: TestTarget['cluster']) =>
    featuresOf({ system, workload, nodes: 3, isNative: true, cluster, ...target });
  const cells = (Object.keys(columns) as (keyof Features)[]).map((one) =>
    on('docker')[one] ? 'yes' : on('sim')[one] ? 'simulator' : 'no',
  );
  return `| ${title} | ${cells.join(' | ')} |`;
}

it('docs/reference/faults.md says what works where', async () => {
  const model = './examples/services/seats.clew.ts';
  const compose = { status: undefined, workloads: ['test-commands'], compose: {} };
  const directed = workloads.filter(({ reads }) => reads !== undefined).map(({ name }) => `\`${name}\``);
  const text = `<!-- Generated from src/runner/resolve/features.ts: npx vitest run test/docs/features -u -->

"Yes" holds in the simulator and on every real cluster that has [the faults](#the-kinds-of-fault). "Simulator" means campaigns (\`clew fuzz\`). Sites need Linux on x86-64.

| system | ${Object.values(columns).join(' | ')} |
|-|-|-|-|-|-|
${await row('a protocol', 'raft', { isNative: false })}
${await row('a cluster of Linux or Go programs', 'etcd')}
${await row('the same without `status`', 'etcd', {}, { status: undefined })}
${await row('a cluster with a model class', model, {}, { status: () => ({}) })}
${await row('a cluster of Node.js programs', 'etcd', { isNative: false })}
${await row('a single Linux or Go program', 'etcd', { nodes: 1 })}
${await row('a compose project with its own tests', 'etcd', {}, compose)}
${await row('a service with `needs` and no `status`', model, {}, { needs: {} })}
${await row('a service without a model', './test/runner/check/races/wallet.clew.ts')}

A directed load also needs a model class, or a workload that [declares its reads](../guides/extending.md#a-workload-and-its-checker): ${directed.join(', ')}.
Other workloads get the same scenarios and sites under a steady load.
`;
  await expectGenerated('docs/reference/faults.md', 'features', text);
});
