/** Carries the clients' connections into the cluster through the agents, so that they need no route, and no fault cuts them. */

import type { Duplex } from 'node:stream';
import { localPorts, type TcpAddress } from '../local-ports.ts';
import type { Slot } from './slot.ts';

/** A port may still be taken by an earlier connection. */
const portTries = 5;

/** The address at which clients reach the node with this number, whichever pod it has. Nothing listens there. */
export const nodeAddress = (index: number): string => `127.77.0.${index + 1}`;

const isServiceName = (host: string): boolean => /\.svc(?:\.|$)/.test(host);

/** `refreshNetwork` makes the faults spare the ports that the agents hold. */
export function podTunnels(slots: readonly Slot[], refreshNetwork: () => Promise<void>) {
  const ports = localPorts();
  let turn = 0;

  /** Servers tell their clients the addresses of pods, and names such as `db-0.db`. */
  const slotAt = (host: string): Slot | undefined =>
    slots.find(
      ({ pod }, i) =>
        host === nodeAddress(i) || pod?.addresses.includes(host) === true || host.startsWith(`${pod?.name ?? ''}.`),
    );

  function toPod({ pod, isBlocked }: Slot, port: number): Promise<Duplex> {
    const { network = null, address = null } = pod ?? {};
    if (network === null || address === null || isBlocked) return Promise.reject(new Error('the pod is down'));
    return network.connect({ host: address, port });
  }

  /** Any agent can look the name up, and its connection then passes the cluster's own proxy. */
  async function toService(to: TcpAddress): Promise<Duplex> {
    const pods = slots
      .flatMap(({ pod, isBlocked }) => (isBlocked ? [] : (pod ?? [])))
      .filter(({ network }) => network !== null);
    // A pod that is being deleted may take the connection with it, but it serves until then.
    const staying = pods.filter(({ isLeaving }) => !isLeaving);
    const carriers = staying.length > 0 ? staying : pods;
    for (let tries = 1; ; tries++) {
      const { network: agent, clientPorts } = carriers[++turn % carriers.length] ?? {};
      if (!agent || !clientPorts) throw new Error('all pods are down');
      const localPort = await clientPorts.take(refreshNetwork);
      try {
        return (await agent.connect({ ...to, localPort })).once('close', () => clientPorts.release(localPort));
      } catch (thrown) {
        clientPorts.release(localPort);
        const { code = '' } = thrown as NodeJS.ErrnoException;
        if (tries === portTries || !['EADDRINUSE', 'EADDRNOTAVAIL'].includes(code)) throw thrown;
      }
    }
  }

  return {
    slotAt,
    /** Where a client has to connect in place of `to`. Rejects if the connection is refused. */
    async reach(to: TcpAddress): Promise<TcpAddress> {
      const slot = slotAt(to.host);
      if (slot === undefined && !isServiceName(to.host)) return to;
      return ports.forOneConnection(await (slot === undefined ? toService(to) : toPod(slot, to.port)));
    },
    close: ports.close,
  };
}
