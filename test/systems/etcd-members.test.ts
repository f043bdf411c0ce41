import { expect, it, onTestFinished, vi } from 'vitest';
import { serverNodes, type Administration, type ServerNode } from '../../src/definitions/server.ts';
import { system } from '../../systems/servers/etcd.ts';

it('a node joins a sole member of etcd that has added it, and serves no client since a restart', async () => {
  const places = ['n1', 'n2'].map((name) => ({ name, host: name, directory: '/' }));
  const [sole, added] = serverNodes(places, {}) as [ServerNode, ServerNode];
  const members = places.map(({ host }) => ({ peerURLs: [`http://${host}:2380`] }));
  vi.stubGlobal('fetch', (url: string) =>
    url === 'http://n1:2380/members' ? Promise.resolve(Response.json(members)) : new Promise(() => undefined),
  );
  onTestFinished(() => void vi.unstubAllGlobals());
  const cluster: Administration = { at: sole, members: [sole], run: () => Promise.resolve('') };
  expect(await system.join?.(added, cluster)).toBe('n1=http://n1:2380,n2=http://n2:2380');
});
