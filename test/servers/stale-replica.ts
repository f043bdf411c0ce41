/** The store, with eventual consistency and a node `n3` that gets no update. Unless `hides` is set, it is not ready without its file. */

import { defineSystem, type ServerNode } from 'clew/system';
import { system as store } from './store.ts';

async function marker({ host }: ServerNode, value?: boolean): Promise<unknown> {
  return (
    await fetch(`http://${host}:8080`, { method: 'POST', body: JSON.stringify({ key: 'marker', value }) })
  ).json();
}

const marked = new WeakSet<object>();

export const system = defineSystem({
  ...store,
  sizes: [3],
  consistency: 'eventual',
  settingNames: ['hides'],
  badDisk: { survives: ['loss'] },
  async setup(nodes) {
    for (const node of nodes) {
      await marker(node, true);
      marked.add(node.settings);
    }
  },
  async ready(node) {
    const isLost = (await marker(node)) === null && marked.has(node.settings);
    if (isLost && node.settings['hides'] !== true) throw new Error('it has lost its data');
  },
  client: (node) => store.client(node.name === 'n3' ? { ...node, settings: { copies: 'own' } } : node),
});
