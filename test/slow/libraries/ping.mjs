// A queue that acknowledges a job at once, and runs it when Redis has responded. It crashes if Redis goes away.
import { connect } from 'node:net';

export async function start({ needs: { redis }, done }) {
  const socket = connect(redis.port, redis.host);
  socket.on('close', () => {
    throw new Error('Redis is gone');
  });
  socket.on('error', () => undefined);
  return {
    async add(id) {
      socket.once('data', () => done(id));
      socket.write('PING\r\n');
    },
  };
}
