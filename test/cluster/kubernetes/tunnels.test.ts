import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { ClientPorts } from '../../../src/cluster/kubernetes/client-ports.ts';
import type { Slot } from '../../../src/cluster/kubernetes/slot.ts';
import { podTunnels } from '../../../src/cluster/kubernetes/tunnels.ts';

/** The pods whose agents carry four connections to a Service. */
async function carriers(pods: Record<string, { isLeaving: boolean }>): Promise<string[]> {
  const used = new Set<string>();
  const slots = Object.entries(pods).map(([name, { isLeaving }]) => {
    const connect = () => (used.add(name), Promise.resolve(new PassThrough()));
    return {
      isBlocked: false,
      pod: {
        name,
        isLeaving,
        addresses: [],
        network: { connect },
        clientPorts: new ClientPorts(() => Promise.resolve([1])),
      },
    } as unknown as Slot;
  });
  const tunnels = podTunnels(slots, () => Promise.resolve());
  onTestFinished(tunnels.close);
  for (let i = 0; i < 4; i++) await tunnels.reach({ host: 'db.test.svc', port: 1 });
  return [...used].sort();
}

it('reaches a Service through the pods that are not being deleted', async () => {
  expect(await carriers({ a: { isLeaving: false }, b: { isLeaving: true }, c: { isLeaving: false } })).toEqual([
    'a',
    'c',
  ]);
});

it('reaches a Service while all pods are being deleted', async () => {
  expect(await carriers({ a: { isLeaving: true }, b: { isLeaving: true } })).toEqual(['a', 'b']);
});

it('refuses a connection to a Service if there is no pod', async () => {
  await expect(carriers({})).rejects.toThrow('all pods are down');
});
