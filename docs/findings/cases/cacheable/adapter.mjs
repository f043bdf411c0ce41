import { RedisMessageProvider } from '@qified/redis';
import { Cacheable } from 'cacheable';

export async function start({ needs: { redis } }) {
  const qified = new RedisMessageProvider({ uri: `redis://${redis.host}:${redis.port}` });
  const cache = new Cacheable({ sync: { qified } });
  cache.on('error', (error) => console.error(error.message));
  return { set: (key, value) => cache.set(key, value), get: (key) => cache.get(key) };
}
