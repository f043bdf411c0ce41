/**
 * Mocks of external HTTP services, implemented by functions of the system's definition. The functions run in the client
 * process, so that clients can see the effects of requests. On the network, a relay represents each service: it has the
 * service's name, and a machine that faults can affect.
 */

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HttpService, NeededServer, ServerSystem } from '../../definitions/server.ts';
import { messageOf } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import type { Edge, FaultControl, HttpTrouble } from '../faults.ts';
import type { Identity } from './identity.ts';

export const certificateFile = 'certificate.pem';
export const identityFiles = ({ key, certificate }: Identity): Readonly<Record<string, string>> => ({
  'key.pem': key,
  [certificateFile]: certificate,
});
/** The port on which the client process serves the first service. No server uses it by default. */
const firstPort = 47_200;

interface Service {
  readonly name: string;
  readonly answer: HttpService;
  readonly port: number;
}

export const outsideServices = ({ needs = {} }: Pick<ServerSystem, 'needs'>): readonly Service[] =>
  Object.entries(needs).flatMap(([name, needed], i) =>
    typeof needed === 'function' ? [{ name, answer: needed, port: firstPort + i }] : [],
  );

/** The relay server for a service. Without an `identity`, port 443 speaks plain HTTP, as the simulator expects. */
export function relayOf(system: ServerSystem, name: string, identity: Identity | null): NeededServer {
  const port = outsideServices(system).find((service) => service.name === name)?.port ?? 0;
  return {
    port: 80,
    files: () => (identity === null ? {} : identityFiles(identity)),
    run: () => ({ command: [process.execPath, modulePath(import.meta.url, './relay'), String(port)] }),
  };
}

/** Serves all external services until the process ends. */
export function answerOutside(system: ServerSystem) {
  const faults = new Map<string, readonly HttpTrouble[]>();
  const affected = new Map<string, number>();
  for (const { name, answer, port } of outsideServices(system)) {
    const serve = async (message: IncomingMessage, response: ServerResponse): Promise<void> => {
      const request = await requestFrom(message, name);
      const present = faults.get(name) ?? [];
      if (present.length > 0) affected.set(name, (affected.get(name) ?? 0) + 1);
      for (const fault of present) if (fault.kind === 'slow') await sleep(fault.ms);
      if (present.some(({ kind }) => kind === 'silent')) return;
      const failure = present.find((fault) => fault.kind === 'error');
      if (failure !== undefined) {
        response.writeHead(failure.status).end();
        return;
      }
      const reply = await answer(request);
      if (present.some(({ kind }) => kind === 'lost')) {
        message.socket.destroy();
        return;
      }
      const body = Buffer.from(await reply.arrayBuffer());
      response.writeHead(reply.status, [...reply.headers].flat()).end(body);
    };
    createServer((message, response) => {
      serve(message, response).catch((thrown: unknown) => {
        // The client disconnected before its request was complete.
        if (!message.complete) return;
        process.stdout.write(`the handler for ${name} threw: ${messageOf(thrown)}\n`);
        response.writeHead(500).end();
      });
    }).listen(port);
  }
  return {
    /** Applies exactly these faults. Returns how many requests faults have affected so far. */
    disturb(name: string, next: readonly HttpTrouble[]): number {
      faults.set(name, next);
      return affected.get(name) ?? 0;
    },
  };
}

async function requestFrom(message: IncomingMessage, name: string): Promise<Request> {
  const { method = 'GET', url = '/', rawHeaders } = message;
  const headers = new Headers();
  for (let i = 0; i < rawHeaders.length; i += 2) headers.append(rawHeaders[i] ?? '', rawHeaders[i + 1] ?? '');
  const body = await buffer(message);
  const hasBody = method !== 'GET' && method !== 'HEAD';
  return new Request(`https://${name}${url}`, { method, headers, ...(hasBody ? { body } : {}) });
}

/** A relay calls the control node for its responses, which is no way around a fault. */
export function exceptRelays(system: ServerSystem, control: FaultControl): FaultControl {
  const relays = outsideServices(system).map(({ name }) => name);
  const { bypass } = control;
  if (bypass === undefined || relays.length === 0) return control;
  const others = (edges: readonly Edge[]): readonly Edge[] =>
    edges.filter((edge) => !edge.some((node) => relays.includes(node)));
  return Object.assign(control, {
    bypass: (edges: readonly Edge[], withinMs: number) => bypass(others(edges), withinMs),
  });
}
