/** Sends numbered packets from one machine to another, and reports how each arrived. */

import { dirname } from 'node:path';

import type { PacketRule } from '../../src/cluster/faults.ts';
import type { Listener, Machines, ServerMachine, ServerMachines } from '../../src/cluster/machines/platform.ts';
import type { Features } from '../../src/cluster/namespaces.ts';
import { netnsPlatform } from '../../src/cluster/netns/platform.ts';

/** A packet as it arrived: its number, and how long it was on its way. */
export type Arrival = readonly [number: number, tookMs: number];

export interface PacketProbe {
  readonly network: Machines['network'];
  /** Sends so many packets, one every 2 ms, while these effects hold from n1 to n2. */
  send(effects: Omit<PacketRule, 'edges'>, count?: number): Promise<readonly Arrival[]>;
  /** How long it takes to send 10 MB from n1 to n2 by TCP, in ms. */
  transfer(): Promise<number>;
  stop(): Promise<void>;
}

const receiver = `
  const socket = require('node:dgram').createSocket('udp4');
  let arrivals = [], timer;
  socket.on('message', (message) => {
    const now = process.hrtime.bigint();
    const [number, sentAt] = message.toString().split(' ');
    arrivals.push([Number(number), Number(now - BigInt(sentAt)) / 1e6]);
    clearTimeout(timer);
    timer = setTimeout(() => { console.log(JSON.stringify(arrivals)); arrivals = []; }, 500);
  });
  const server = require('node:net').createServer((stream) => stream.resume().on('end', () => stream.end()));
  server.listen(7000, () => socket.bind(9000, () => console.log('ready')));`;

export const sender = (host: string, count: number): string => `
  const socket = require('node:dgram').createSocket('udp4');
  let number = 0;
  const timer = setInterval(() => {
    socket.send(number + ' ' + process.hrtime.bigint(), 9000, '${host}');
    if (++number === ${count}) { clearInterval(timer); setTimeout(() => socket.close(), 20); }
  }, 2);`;

const transfer = (host: string): string => `
  const from = performance.now();
  const socket = require('node:net').connect(7000, '${host}', () => socket.end(Buffer.alloc(1e7)));
  socket.resume().on('close', () => console.log(performance.now() - from));`;

/** Two machines, and how a script for Node.js runs on them. */
export interface ProbeMachines {
  readonly network: Machines['network'];
  /** The address of n2. */
  readonly host: string;
  /** Starts a script on n2. */
  serve(script: string): Promise<unknown>;
  /** Runs a script on n1 to its end. */
  run(script: string): Promise<unknown>;
  stop(): Promise<void>;
}

/** `open` makes the machines `n1` and `n2`. */
export async function packetProbe(open: (listener: Listener) => Promise<ProbeMachines>): Promise<PacketProbe> {
  let heard: (line: string) => void = () => undefined;
  const nextLine = (): Promise<string> => new Promise((resolve) => (heard = resolve));
  const { network, host, serve, run, stop } = await open({
    line: (_machine, text) => heard(text),
    exit: () => undefined,
  });
  const ready = nextLine();
  await serve(receiver);
  await ready;
  return {
    network,
    async send(effects, count = 300) {
      await network.shape([{ edges: [['n1', 'n2']], ...effects }]);
      const arrivals = nextLine();
      await run(sender(host, count));
      return JSON.parse(await arrivals) as readonly Arrival[];
    },
    async transfer() {
      const took = nextLine();
      await run(transfer(host));
      return Number(await took);
    },
    stop,
  };
}

/** On machines that run any program; `node` is where they have Node.js. */
export async function programProbe({ all, network, stop }: ServerMachines, node: string): Promise<ProbeMachines> {
  const [n1, n2] = all as readonly [ServerMachine, ServerMachine];
  const commandOf = (script: string) => ({ command: [node, '-e', script] });
  // Where it is a container, something has to run in it.
  await n1.run([commandOf('setInterval(() => 0, 1000)')]);
  return {
    network,
    host: n2.host,
    serve: (script) => n2.run([commandOf(script)]),
    run: (script) => n1.execute(commandOf(script)),
    stop,
  };
}

/** On network namespaces with these features; `home` is where their programs are at home. */
export async function netnsProbe(features: Features): Promise<PacketProbe & { readonly home: string }> {
  let home = '';
  const probe = await packetProbe(async (listener) => {
    const options = { runId: `packets-${process.pid}`, nodes: ['n1', 'n2'], losesPower: false };
    const machines = await netnsPlatform(options, () => features).open(listener);
    home = dirname(machines.all[0]?.directory ?? '');
    return programProbe(machines, process.execPath);
  });
  return { ...probe, home };
}
