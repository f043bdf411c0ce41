/** A private network for one cluster, on addresses that nothing else here uses. */

import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

import { hashString } from '../../core/random.ts';
import { attempt, RunError } from '../../core/errors.ts';
import { rangeOf, type Range } from '../addresses.ts';
import type { Bridge } from '../evidence/capture.ts';
import { engineDoes, engineMessageOf } from './engine.ts';
import type { EngineRun } from './owner.ts';

const triesMax = 24;

/**
 * Creates the network on the first subnet of 10.87.0.0/16 that neither this machine nor the engine uses. Returns that
 * subnet, such as `10.87.12.0/24`.
 */
export async function createNetwork({ engine, name, labels }: EngineRun, isInternal: boolean): Promise<string> {
  const taken = rangesInUse();
  const free = candidateSubnets(name).filter((subnet) => !taken.some((range) => rangesOverlap(range, rangeOf(subnet))));
  for (const subnet of free.slice(0, triesMax)) {
    try {
      await engine.docker.createNetwork({
        Name: name,
        Driver: 'bridge',
        // On Podman, this machine could not reach an internal network either.
        Internal: isInternal && !engine.isPodman,
        CheckDuplicate: true,
        Labels: { ...labels },
        IPAM: { Config: [{ Subnet: subnet }] },
      });
      return subnet;
    } catch (error) {
      if (!isTaken(engineMessageOf(error))) {
        throw new RunError(`docker: creating the network ${name}: ${engineMessageOf(error)}`);
      }
    }
  }
  throw new RunError(
    `docker: no free subnet in 10.87.0.0/16 after ${Math.min(free.length, triesMax)} tries; ` +
      'remove unused networks (docker network prune)',
  );
}

/** The interface of the run's network, which the engine names after the network's id. */
export async function bridgeOf({ engine, name }: EngineRun): Promise<Bridge> {
  const { Id } = await engineDoes(`inspecting the network ${name}`, engine.docker.getNetwork(name).inspect());
  const bridge = `br-${Id.slice(0, 12)}`;
  if (existsSync(`/sys/class/net/${bridge}`)) return { enter: [], name: bridge };
  throw new RunError(`can't capture packets: this machine has no bridge ${bridge} for the network ${name}`);
}

/** Whether the engine refused a subnet because it is in use, so that another one may work. */
export function isTaken(reason: string): boolean {
  return /overlap|conflicts with|address space|already (in use|used)/i.test(reason);
}

/** All subnets, in an order that depends on the name, so that concurrent runs don't race for the same one. */
export function candidateSubnets(name: string): string[] {
  const start = hashString(name) % 256;
  return Array.from({ length: 256 }, (_, i) => `10.87.${(start + i) % 256}.0/24`);
}

export function rangesOverlap(a: Range, b: Range): boolean {
  return a.first <= b.last && b.first <= a.last;
}

/** The networks in `/proc/net/route`, except default routes. Its addresses are little-endian hexadecimal. */
export function parseRoutes(text: string): Range[] {
  return text
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [, destination, , , , , , mask] = line.split('\t');
      if (destination === undefined || mask === undefined) return [];
      const value = (hex: string): number =>
        hex.match(/../g)?.reduceRight((sum, byte) => sum * 256 + parseInt(byte, 16), 0) ?? 0;
      const size = 2 ** 32 - value(mask);
      return size === 2 ** 32 ? [] : [{ first: value(destination), last: value(destination) + size - 1 }];
    });
}

function rangesInUse(): Range[] {
  const own = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .flatMap(({ family, cidr }) => (family === 'IPv4' && cidr !== null ? [rangeOf(cidr)] : []));
  return [...own, ...parseRoutes(attempt(() => readFileSync('/proc/net/route', 'utf8'), ''))];
}
