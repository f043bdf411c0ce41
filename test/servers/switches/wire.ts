/** A line of JSON for each request and response. */

import type { Socket } from 'node:net';

export const port = 7000;

export type Request = readonly [method: string, ...given: unknown[]];

export interface Response {
  readonly result?: unknown;
  /** The request had no effect. */
  readonly refusal?: string;
}

export const send = (socket: Socket, message: Request | Response): void =>
  void socket.write(`${JSON.stringify(message)}\n`);

export function onMessages(socket: Socket, receive: (message: unknown) => void): void {
  let rest = '';
  socket.setNoDelay(true).setEncoding('utf8');
  socket.on('error', () => socket.destroy());
  socket.on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) receive(JSON.parse(line));
  });
}
