import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const extend = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2]) or 0";

const libraries = {
  // The control: it counts the lease by its own clock, from the moment at which it asked. It lets the lock end by itself.
  'by-the-clock': async (redis, leaseMs) => async (routine) => {
    const id = crypto.randomUUID();
    let since = performance.now();
    if ((await redis.set('lock', id, 'PX', leaseMs, 'NX')) === null) return sleep(200);
    const timer = setInterval(async () => {
      const asked = performance.now();
      if (await redis.eval(extend, 1, 'lock', id, leaseMs).catch(() => 0)) since = asked;
    }, leaseMs / 3);
    await routine({
      get aborted() {
        return performance.now() - since >= leaseMs;
      },
    }).finally(() => clearInterval(timer));
  },
  async sesamecare(redis, leaseMs) {
    const { Redlock } = await import('@sesamecare-oss/redlock');
    const redlock = new Redlock([redis]);
    return (routine) => redlock.using(['lock'], leaseMs, routine);
  },
  async 'redlock-universal'(redis, leaseMs) {
    const { createLock, IoredisAdapter } = await import('redlock-universal');
    return (routine) => createLock({ adapter: new IoredisAdapter(redis), key: 'lock', ttl: leaseMs }).using(routine);
  },
};

export async function start({ needs, leaseMs, settings: { library = 'sesamecare' } }) {
  const using = await libraries[library](
    new Redis(needs.redis).on('error', (error) => console.error(error.message)),
    leaseMs,
  );
  return { hold: (work) => using((signal) => work(() => !signal.aborted)) };
}
