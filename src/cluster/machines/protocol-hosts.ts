/**
 * The `Software` for protocols: each node is a process of Clew's protocol host, which runs the protocol and serves its
 * HTTP API.
 */

import { bundleHost } from '../protocol-host/bundle.ts';
import type { HostConfig } from '../protocol-host/config.ts';
import { realClock } from '../clock.ts';
import { NoAnswer, traitorsMaxOf, type ClusterOptions } from '../cluster.ts';
import { connectHost, observeHost, skewHost, untilAnswers } from '../host-client.ts';
import { parseNodeLog } from '../node-log.ts';
import type { HostMachine, HostMachines } from './platform.ts';
import type { Site, Software } from './software.ts';
import { withHostFaults } from './host-faults.ts';
import { wholeLog } from '../input-log.ts';
import { inputCollector } from './input-collector.ts';
import { watchProgress, withRetries } from './slow-nodes.ts';

const peerPort = 7000;
const answersWithinMs = 10_000;

/** The parts of a machine that a host's configuration needs. */
export type HostPlace = Pick<HostMachine, 'name' | 'host' | 'directory' | 'door'>;

/** The configuration of the host at `self`. All hosts listen for each other at `port`. */
export function hostConfig(
  self: HostPlace,
  all: readonly HostPlace[],
  port: number,
  own: Pick<HostConfig, 'keys' | 'mutant' | 'traitor' | 'settings' | 'recordsInputs'>,
): HostConfig {
  const at = ({ host }: HostPlace) => ({ host, port });
  return {
    self: self.name,
    listen: at(self),
    peers: Object.fromEntries(all.filter((peer) => peer !== self).map((peer) => [peer.name, at(peer)])),
    api: self.door.inside,
    dataDirectory: self.directory,
    ...own,
  };
}

/** Null once the host responds, or else what went wrong. `ended` resolves to its exit status. */
async function untilStarted(machine: HostMachine, ended: Promise<string>): Promise<string | null> {
  const fromMs = realClock.now();
  const exit = new AbortController();
  void ended.then(() => exit.abort());
  const makesProgress = watchProgress(realClock, machine);
  do {
    const outcome = await Promise.race([ended, untilAnswers(machine.door.outside, answersWithinMs, exit.signal)]);
    if (outcome !== false) return outcome === true ? null : `ended with ${outcome}`;
  } while (await makesProgress());
  return `did not answer within ${Math.floor((realClock.now() - fromMs) / 1000)} s`;
}

export function protocolHosts(options: ClusterOptions): Software<HostMachines> {
  const { module, mutant, settings } = options.deployment;
  let script = '';
  let configs: ReadonlyMap<HostMachine, HostConfig> = new Map();
  let started: Site<HostMachines> | null = null;
  const { recordsInputs = false } = options;
  const collector = inputCollector(options.nodes);
  const statusOf = async (node: string) => {
    const machine = [...configs.keys()].find(({ name }) => name === node);
    return machine?.runs() === true ? observeHost(machine.door.outside) : null;
  };
  const recording = {
    takeLine: collector.takeLine,
    onEvent: collector.onEvent,
    own: {
      settle: () => collector.close(statusOf),
      inputs: () => wholeLog({ ...collector.log, configs: [...configs.values()] }),
      inputStreams: () => ({ ...collector.log, configs: [...configs.values()] }),
    },
  };

  return {
    ...(recordsInputs ? recording : {}),
    traitorsMax: traitorsMaxOf(options),
    async load() {
      script = (await bundleHost(module)).path;
    },
    async start(site) {
      started = site;
      const { all } = site.machines;
      configs = new Map(
        all.map((machine) => {
          const { name } = machine;
          const own = {
            keys: site.keys.of(name),
            mutant,
            traitor: site.traitors[name] ?? null,
            settings,
            recordsInputs,
          };
          return [machine, hostConfig(machine, all, peerPort, own)];
        }),
      );
      await Promise.all(all.map(({ name }) => site.launch(name)));
    },
    run: (machine) => machine.runScript(script, { CLEW_NODE: JSON.stringify(configs.get(machine)) }),
    answers: untilStarted,
    said: parseNodeLog,
    ended: (_program, how) => ({ exit: how, crash: null }),
    faults: (control) => withHostFaults(control, () => started),
    skew: (machine, skew) =>
      withRetries(realClock, machine, async () => {
        if (started?.look(machine.name).status === 'up') await skewHost(machine.door.outside, skew);
      }),
    // Always query the node, whatever its expected state: only its silence shows that a kill or a pause took effect.
    observe: ({ door }) => observeHost(door.outside),
    connect(machine, client = 'administrator') {
      const line = connectHost(machine.name, machine.door.outside);
      return {
        ...line,
        request(request, timeoutMs) {
          const send = async (call?: number) => {
            // A connection to a machine whose program has exited may time out instead of being refused.
            if (!machine.runs()) throw new NoAnswer(`${machine.name}: connection refused`, false);
            return line.request(request, timeoutMs, call);
          };
          return recordsInputs ? collector.call({ client, node: machine.name, request }, send) : send();
        },
      };
    },
  };
}
