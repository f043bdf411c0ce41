import { expect, it } from 'vitest';
import { probeHosts } from '../../src/cluster/ssh/probe.ts';
import { findTool } from '../../src/cluster/tools.ts';

/** A shell prints what the host would, so nothing connects anywhere. */
async function addressOf(reached: string, address: string | null): Promise<string | undefined> {
  const facts = ['system Linux x86_64', `connection client 1 ${reached} 22`, 'node 99 /bin/node'];
  const ssh = ['sh', '-c', `cat >/dev/null; ${facts.map((fact) => `echo clew ${fact}`).join('; ')}`] as const;
  return (await probeHosts([{ destination: 'db1', address, ssh }]))[0]?.address;
}

it.runIf(findTool('ssh') !== null)('a node gets a public address only if the user has named it', async () => {
  await expect(addressOf('203.0.113.5', null)).rejects.toThrow('db1 was reached at the public address 203.0.113.5');
  expect(await addressOf('203.0.113.5', '203.0.113.5')).toBe('203.0.113.5');
  expect(await addressOf('192.168.0.5', null)).toBe('192.168.0.5');
});
