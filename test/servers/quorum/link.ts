/** Concurrent calls over one TCP connection, which is opened again after a timeout. Nothing is sent twice. */

import { connect, type Socket } from 'node:net';
import { onMessages, port } from '../switches/wire.ts';

export interface Entry {
  readonly key: string;
  readonly value: unknown;
  /** Orders the writes of a key: a counter, plus a random fraction that breaks ties. */
  readonly tag: number;
}

export interface Request {
  readonly f: 'status' | 'get' | 'put' | 'read' | 'write' | 'count' | 'backup';
  readonly key?: string;
  readonly value?: unknown;
  readonly tag?: number;
}

export function link(host: string, timeoutMs: number) {
  const pending = new Map<number, PromiseWithResolvers<unknown>>();
  let socket: Socket | null = null;
  let calls = 0;
  function open(): Socket {
    const opened = connect(port, host);
    onMessages(opened, (response) => {
      const { id, result = null, error } = response as { id: number; result?: unknown; error?: string };
      if (error === undefined) pending.get(id)?.resolve(result);
      else pending.get(id)?.reject(new Error(error));
    });
    return opened.on('close', () => {
      socket = null;
      for (const { reject } of pending.values()) reject(new Error('the connection was closed'));
    });
  }
  const close = (): void => void socket?.destroy();
  async function call<Result>(request: Request): Promise<Result> {
    const id = calls++;
    const response = Promise.withResolvers<unknown>();
    const timer = setTimeout(close, timeoutMs);
    pending.set(id, response);
    (socket ??= open()).write(`${JSON.stringify({ ...request, id })}\n`);
    try {
      return (await response.promise) as Result;
    } finally {
      clearTimeout(timer);
      pending.delete(id);
    }
  }
  return { call, close };
}
