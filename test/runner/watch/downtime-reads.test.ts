import { expect, it } from 'vitest';
import { runScript, type Script } from '../scripted-cluster.ts';

const toFirstNode: Script['cluster'] = (cluster) => ({
  connect: (node: string, name: string) => ({ ...cluster.connect('n1', name), node }),
});
const killOne = { kind: 'kill', nodes: ['n2'], s: 1, forS: 2 };
const killAll = { kind: 'kill', nodes: ['n1', 'n2', 'n3'], s: 4, forS: 1 };

it.each<[string, Script]>([
  ['the definition has a digest', { faults: [killOne], digest: () => 1 }],
  ['its reads fail while all nodes are down', { faults: [killOne, killAll] }],
])('a node whose client calls another node is listed, also if %s', async (_, script) => {
  const misdirected = await runScript({ ...script, cluster: toFirstNode });
  expect(misdirected.checkNamed('n2')).toMatchObject({ status: 'not-checked', isRequired: false });
  expect((await runScript(script)).checkNamed('n2')?.status).not.toBe('not-checked');
});
