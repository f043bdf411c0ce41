import { Redis } from 'ioredis';
import Redlock from 'redlock';

export async function start({ needs, leaseMs }) {
  const redis = new Redis(needs.redis).on('error', (error) => console.error(error.message));
  const redlock = new Redlock([redis]);
  return { hold: (work) => redlock.using(['lock'], leaseMs, (signal) => work(() => !signal.aborted)) };
}
