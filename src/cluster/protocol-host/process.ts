/**
 * One incarnation of a protocol as a function of its inputs. A real host and the re-execution of its record both run
 * the protocol through this file, so they number messages, draw random numbers and sum up outputs in the same way.
 */

import { crc32 } from 'node:zlib';
import type {
  CreateProtocol,
  Env,
  Json,
  NodeId,
  Protocol,
  Request,
  RequestId,
  Settings,
  SyncTicket,
} from '../../definitions/protocol.ts';
import { random } from '../../core/random.ts';
import { imageOf, type DiskWrite } from './disk-image.ts';

export type Input =
  /** `disk` is what the node has recovered, whatever a fault has done to its files. */
  | { readonly kind: 'start'; readonly disk: readonly DiskWrite[] }
  /** The body is not recorded, since re-executing the sender gives it. */
  | { readonly kind: 'message'; readonly from: NodeId; readonly id: string }
  | { readonly kind: 'timer'; readonly name: string }
  /** `call` is the control node's number for the request; null if another client sent it. */
  | { readonly kind: 'request'; readonly id: RequestId; readonly request: Request; readonly call: number | null }
  | { readonly kind: 'synced'; readonly ticket: SyncTicket };

export interface ProcessEnv extends Omit<Env<Json>, 'send' | 'random' | 'buggify'> {
  /** `id` is unique in the run, and `text` is the message as JSON. */
  send(to: NodeId, id: string, text: string): void;
}

export interface ProtocolProcess {
  /** Runs one handler, and returns a checksum of its outputs. `body` is that of a message. Throws what the handler throws. */
  handle(input: Input, body?: Json): number;
  inspect(): object | null;
}

/** The incarnation that has sent the message with this id. */
export const senderOf = (id: string): string => id.slice(0, id.lastIndexOf('.'));

/** `incarnation` is a random name, which also seeds `Env.random`. The first input must be `start`. */
export function protocolProcess(
  create: CreateProtocol,
  settings: Settings,
  incarnation: string,
  base: ProcessEnv,
): ProtocolProcess {
  const source = random(0, incarnation);
  let protocol: Protocol<Json> | undefined;
  let messages = 0;
  let outputs = '';
  const summed =
    <Args extends unknown[], Result>(name: string, output: (...args: Args) => Result) =>
    (...args: Args): Result => {
      outputs += name + JSON.stringify(args);
      return output(...args);
    };
  const env: Env<Json> = {
    ...base,
    send(to, message) {
      if (!base.peers.includes(to)) throw new RangeError(`${base.self} can't send to "${to}", which is not a peer`);
      const text = JSON.stringify(message);
      outputs += to + text;
      base.send(to, `${incarnation}.${messages++}`, text);
    },
    reply: summed('reply', base.reply),
    setTimer: summed('timer', base.setTimer),
    cancelTimer: summed('cancel', base.cancelTimer),
    disk: {
      put: summed('put', base.disk.put),
      append: summed('append', base.disk.append),
      truncate: summed('truncate', base.disk.truncate),
      trim: summed('trim', base.disk.trim),
      sync: summed('sync', base.disk.sync),
    },
    random: () => source.next(),
    buggify: () => false,
  };
  return {
    handle(input, body = null) {
      outputs = '';
      protocol ??= create(env, settings);
      dispatch(protocol, input, body);
      return outputs === '' ? 0 : crc32(outputs);
    },
    inspect: () => protocol?.inspect?.() ?? null,
  };
}

function dispatch(protocol: Protocol<Json>, input: Input, body: Json): void {
  switch (input.kind) {
    case 'start':
      protocol.start(imageOf(input.disk));
      return;
    case 'message':
      protocol.onMessage(input.from, body);
      return;
    case 'timer':
      protocol.onTimer(input.name);
      return;
    case 'request':
      protocol.onRequest(input.id, input.request);
      return;
    case 'synced':
      protocol.onSynced(input.ticket);
      return;
  }
}
