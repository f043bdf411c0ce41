import { expect, it } from 'vitest';
import { findBypass, readFlows, type Flow, type Traffic } from '../../src/cluster/traffic.ts';

const flow = (host: string, port: number, localPort: number, more: Partial<Flow> = {}): Flow => ({
  protocol: 'tcp',
  isSent: false,
  host,
  port,
  localPort,
  ...more,
});
const calls = (host: string): Flow => flow(host, 7100, 40_000);
const calledBy = (host: string, localPort = 7000): Flow => flow(host, 50_000, localPort);
const listening = ['tcp 7000', 'tcp 8081', 'tcp 9100', 'udp 7000'];

/** The server of a host has only the port 7000. The control node is at `control`. */
function hasBypass(kind: 'pods' | 'hosts', ofA: readonly Flow[], ofB: readonly Flow[]): boolean {
  const ports = { listening, ofServer: kind === 'pods' ? null : ['tcp 7000'] };
  const node = (name: string, flows: readonly Flow[]): [string, Traffic] => [
    name,
    { addresses: [name], flows, ports, probedPorts: [8081] },
  ];
  return findBypass(new Map([node('a', ofA), node('b', ofB), node('c', [])]), [['b', 'a']], ['control']) !== null;
}

it.each<[string, 'pods' | 'hosts', boolean, Flow[], Flow[]]>([
  ['silent nodes', 'pods', false, [], []],
  ['a proxy', 'pods', true, [calls('proxy')], [calledBy('gateway')]],
  ['a proxy in the other direction', 'pods', true, [calledBy('gateway')], [calls('proxy')]],
  ['a proxy beside direct heartbeats', 'pods', true, [calls('proxy')], [calledBy('a', 9100), calledBy('proxy')]],
  [
    'a proxy for UDP',
    'pods',
    true,
    [flow('proxy', 7000, 7000, { protocol: 'udp', isSent: true })],
    [flow('proxy', 9, 7000, { protocol: 'udp' })],
  ],
  ['a third node', 'pods', false, [calls('c')], [calledBy('c')]],
  ['probes and scrapes of silent nodes', 'pods', false, [calledBy('kubelet', 8081)], [calledBy('monitor', 9100)]],
  [
    'a store and probes beside direct traffic',
    'pods',
    false,
    [calls('store')],
    [calls('store'), calledBy('a'), calledBy('kubelet', 8081)],
  ],
  ['a proxy that may use the port of probes', 'pods', true, [calls('proxy')], [calledBy('gateway', 8081)]],
  ['a relay that both call', 'pods', true, [calls('relay')], [calls('relay')]],
  ['a proxy', 'hosts', true, [calls('proxy')], [calledBy('proxy')]],
  ['a proxy on the control node', 'hosts', true, [calls('control')], [calledBy('control')]],
  [
    'clients and other programs',
    'hosts',
    false,
    [calls('cloud')],
    [calls('cloud'), calledBy('control'), calledBy('monitor', 9100)],
  ],
])('%s: a cut between %s has a bypass: %s', (_, kind, expected, ofA, ofB) => {
  expect(hasBypass(kind, ofA, ofB)).toBe(expected);
});

it('reads the recent flows of a listing, without pings', async () => {
  const listing = `table inet t {
\tset received_ip {
\t\telements = { tcp . 10.0.0.1 . 7100 . 40000 expires 29s984ms,
\t\t\t     tcp . 10.0.0.2 . 7100 . 40001 expires 984ms,
\t\t\t     udp . 10.0.0.3 . 47100 . 47100 expires 30s }
\t}
\tset sent_ip6 {
\t\telements = { 17 . fd00::1 . 7 . 8 timeout 30s expires 29s }
\t}
}`;
  expect(await readFlows(() => Promise.resolve(listing), 't', 2000)).toEqual([
    calls('10.0.0.1'),
    flow('fd00::1', 7, 8, { protocol: 'udp', isSent: true }),
  ]);
});
