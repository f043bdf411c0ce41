/** Turns a client's `async *watch` into plain calls, so that streams fit into histories, and replay and shrink with them. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FeedClient, FeedMessage, FeedWatch, WideFeedPosition } from '../../definitions/feed.ts';
import type { ServerClient } from '../../definitions/server.ts';
import { messageOf } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';
import { ClientMistake, isBug, isMistake } from './answers.ts';
import type { FeedCalls } from './feed-calls.ts';
import { nonDataIn } from '../../core/inputs/values.ts';

/** Each of many copies stops reading after this many messages, which bounds the history. */
const crowdMessagesMax = 10;

type Client = FeedClient<WideFeedPosition>;

interface Inbox {
  readonly messages: FeedMessage<WideFeedPosition>[];
  ended?: string;
  isRefused?: true;
}

/** The streams of all clients in this process. */
export class FeedStreams {
  /** The open sockets of the client whose code is running. */
  readonly #sockets = new AsyncLocalStorage<Set<Socket>>();
  readonly #clients = new WeakMap<ServerClient, { readonly calls: FeedCalls; readonly stop: AbortController }>();
  #hasDelivered = false;
  #mistake: string | null = null;

  constructor() {
    subscribe('net.client.socket', (message) => {
      const { socket } = message as { readonly socket: Socket };
      const own = this.#sockets.getStore()?.add(socket);
      socket.once('close', () => own?.delete(socket));
    });
  }

  async open(create: () => ServerClient | Promise<ServerClient>): Promise<ServerClient> {
    const [sockets, stop] = [new Set<Socket>(), new AbortController()];
    const client = await this.#sockets.run(sockets, create);
    setMaxListeners(0, stop.signal);
    this.#clients.set(client, { calls: this.#callsOf(client as Client, sockets, stop.signal), stop });
    return client;
  }

  /** The calls by which the workload uses this client's `watch`. */
  callsOf(client: ServerClient): FeedCalls | undefined {
    return this.#clients.get(client)?.calls;
  }

  close(client: ServerClient): void {
    this.#clients.get(client)?.stop.abort();
  }

  #callsOf(client: Client, sockets: Set<Socket>, signal: AbortSignal): FeedCalls {
    let inboxes: readonly Inbox[] = [];
    let pause: PromiseWithResolvers<void> | null = null;
    signal.addEventListener('abort', () => pause?.resolve());
    return {
      'feed:subscribe': ({ copies, isSlow, ...options }) => {
        if (isSlow) pause = Promise.withResolvers();
        inboxes = Array.from({ length: copies }, () => ({ messages: [] }));
        const limit = copies > 1 ? crowdMessagesMax : Infinity;
        for (const inbox of inboxes)
          void this.#sockets.run(sockets, () =>
            this.#consume(client, { ...options, signal }, inbox, limit, () => pause?.promise),
          );
        return null;
      },
      'feed:take': async ({ ms, requestsMarker }) => {
        pause?.resolve();
        // At a node without a leader the request may hang or fail, which must not end the stream.
        if (requestsMarker) Promise.resolve(client.requestMarker?.()).catch(() => undefined);
        await sleep(ms);
        pause &&= Promise.withResolvers();
        if (this.#mistake !== null) throw new ClientMistake(this.#mistake);
        const all = inboxes.map((inbox) => ({ ...inbox, messages: inbox.messages.splice(0) }));
        return [...new Map(all.map((delivery) => [JSON.stringify(delivery), delivery])).values()];
      },
      'feed:disconnect': ({ ms }) => {
        for (const socket of sockets) this.#sockets.run(sockets, () => disconnect(socket, ms));
        return sockets.size;
      },
    };
  }

  async #consume(
    client: Client,
    options: FeedWatch<WideFeedPosition>,
    inbox: Inbox,
    limit: number,
    untilRead: () => unknown,
  ): Promise<void> {
    try {
      for await (const message of client.watch(options)) {
        const nonData = nonDataIn(message);
        if (nonData !== null) throw new ClientMistake(`it yielded ${nonData}`);
        this.#hasDelivered = true;
        if (inbox.messages.push(message) >= limit || 'compacted' in message) break;
        await untilRead();
        if (options.signal.aborted) break;
      }
      inbox.ended = 'closed';
    } catch (thrown) {
      inbox.ended = messageOf(thrown);
      if (isObject(thrown) && thrown['isRefused'] === true) inbox.isRefused = true;
      // Under faults, a library that works may throw a TypeError too.
      if (isMistake(thrown) || (isBug(thrown) && !this.#hasDelivered && !options.signal.aborted))
        this.#mistake ??= `"watch" threw an error: ${inbox.ended}`;
    }
  }
}

/** The server believes that it has sent what is dropped here. HTTP/2 reads below the socket, so it only gets the reset. */
function disconnect(socket: Socket, ms: number): void {
  socket.push = () => true;
  setTimeout(() => socket.destroy(Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' })), ms);
}
