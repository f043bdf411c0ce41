import { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';

export async function start({ needs, leaseMs }) {
  const redis = new Redis(needs.redis).on('error', (error) => console.error(error.message));
  return {
    async hold(work) {
      const mutex = new Mutex(redis, 'lock', {
        lockTimeout: leaseMs,
        onLockLost: (error) => console.error(error.message),
      });
      await mutex.acquire();
      await work(() => mutex.isAcquired);
      await mutex.release();
    },
  };
}
