import { defineSystem, redis } from 'clew/system';
import * as fc from 'fast-check';
import { io } from 'socket.io-client';

/** Enters a channel and posts a text. Resolves to whether the author has seen the text in the channel. */
function post({ node, channel }, text) {
  const socket = io(`ws://${node.host}:3000/${channel}`, {
    transports: ['websocket'],
    forceNew: true,
    reconnection: false,
  });
  const texts = [];
  return new Promise((resolve, reject) => {
    socket.on('posted', (posted) => texts.push(posted));
    socket.on('connect', () => socket.emit('post', text, () => resolve(texts.includes(text))));
    socket.on('connect_error', reject);
    socket.on('disconnect', (reason) => reject(new Error(reason)));
  }).finally(() => socket.close());
}

class Channel {
  post() {
    return true;
  }
}

export const system = defineSystem({
  name: 'chat',
  sizes: [1],
  port: 3000,
  needs: { redis: redis() },
  run: () => ({ command: ['node', 'server.mjs'] }),
  each: 'channel',
  operations: { post: { arguments: [fc.nat(999).map((number) => `text ${number}`)], call: post } },
  promise: Channel,
});
