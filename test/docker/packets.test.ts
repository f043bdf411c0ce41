import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, describe, expect, test, vi } from 'vitest';

import { dockerCapabilities } from '../../src/cluster/docker/features.ts';
import { dockerPlatform } from '../../src/cluster/docker/platform.ts';
import { probeEngine } from '../../src/cluster/docker/probe.ts';
import type { HostMachine } from '../../src/cluster/machines/platform.ts';
import { packetProbe, programProbe, type PacketProbe } from '../cluster/packet-probe.ts';
import { packetTests } from '../cluster/packets.ts';
import { system } from '../servers/store-image.ts';
import { inContainers, probedEngine } from './probed-engine.ts';

const folder = mkdtempSync(join(tmpdir(), 'clew-packets-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const options = { nodes: ['n1', 'n2'], losesPower: false };

/** Each machine runs the script that it got first, again and again. */
const ofProtocols = (engine = probedEngine): Promise<PacketProbe> =>
  packetProbe(async (listener) => {
    let ended: () => void = () => undefined;
    const machines = await dockerPlatform({ ...options, runId: `packets-${process.pid}` }, engine).open({
      line: listener.line,
      exit: () => {
        ended();
      },
    });
    const [n1, n2] = machines.all as readonly [HostMachine, HostMachine];
    const start = async (machine: HostMachine, script: string): Promise<void> => {
      const path = join(folder, `${machine.name}.cjs`);
      writeFileSync(path, script);
      await machine.runScript(path, {});
    };
    return {
      network: machines.network,
      host: n2.host,
      serve: (script) => start(n2, script),
      async run(script) {
        const end = new Promise<void>((resolve) => (ended = resolve));
        await start(n1, script);
        await end;
      },
      stop: machines.stop,
    };
  });

const ofServers = (): Promise<PacketProbe> =>
  packetProbe(async (listener) => {
    const deployment = { system, module: '', mutant: null, settings: {} };
    const platform = inContainers({
      ...options,
      runId: `images-${process.pid}`,
      seed: 1,
      directory: null,
      deployment,
    });
    return programProbe(await platform.open(listener), '/bin/node');
  });

const isDelaying = dockerCapabilities(probedEngine).delay === true;
describe('packets between containers of protocols', () => packetTests(ofProtocols, { isDelaying, isQuiet: true }));
describe('packets between containers of servers', () => packetTests(ofServers, { isDelaying, isQuiet: false }));

describe('packets where Clew cannot enter containers, as without root', () => {
  const withHelper = () => {
    vi.stubEnv('CLEW_DOCKER_SIDECAR', '1');
    return probeEngine().finally(() => vi.unstubAllEnvs());
  };

  test('have the same faults', async () => {
    const { delay, reorder, duplicate, delayedBy } = probedEngine.features;
    expect((await withHelper()).features).toMatchObject({ enteredBy: 'helper', delay, reorder, duplicate, delayedBy });
  });

  packetTests(async () => ofProtocols(await withHelper()), { isDelaying, isQuiet: true });
});
