import { describe, expect, it } from 'vitest';
import { InDoubt } from '../../../src/workloads/service-client.ts';
import { Lock } from '../../../src/workloads/holders/client.ts';
import { Locks } from '../../../systems/machines/locks.ts';
import { Refused } from '../../../src/definitions/server.ts';
import { localService } from '../local-service.ts';

/** Two programs that want the same lock, and a clock that both have. */
function rivals() {
  const service = localService(new Locks());
  const clock = { ms: 0 };
  const lock = (): Lock => new Lock(service.client(), 'printer', { leaseMs: 1000, now: () => clock.ms });
  return { service, clock, anna: lock(), ben: lock() };
}

describe('a lock', () => {
  it('goes to the next waiting client, with a larger token', async () => {
    const { anna, ben } = rivals();
    expect(await anna.acquire('anna')).toBe(1);
    const second = ben.acquire('ben');
    expect(await ben.holder()).toEqual({ token: 1, as: 'anna' });
    await anna.release();
    expect(await second).toBe(2);
    expect(await anna.holder()).toEqual({ token: 2, as: 'ben' });
  });

  it('is lost with its lease, and what was written since can’t be overwritten', async () => {
    const { service, anna, ben } = rivals();
    await anna.acquire();
    await anna.write('draft');
    const second = ben.acquire();
    service.expire();
    await second;
    // Nobody has written with a larger token yet.
    await anna.write('late');
    await ben.write('final');
    await expect(anna.write('later still')).rejects.toThrow(Refused);
    await expect(anna.renew()).rejects.toThrow('not held');
    await expect(anna.release()).rejects.toThrow('not held');
    expect(await anna.read()).toEqual({ token: 2, value: 'final' });
  });

  it('reports isHeld for half of the lease after the request', async () => {
    const { clock, anna, ben } = rivals();
    expect(anna.isHeld).toBe(false);
    await anna.acquire();
    clock.ms = 499;
    expect(anna.isHeld).toBe(true);
    clock.ms = 500;
    expect(anna.isHeld).toBe(false);
    await anna.renew();
    expect(anna.isHeld).toBe(true);
    const second = ben.acquire();
    clock.ms = 1100;
    await anna.release();
    await second;
    // It has waited for longer than that.
    expect(ben.isHeld).toBe(false);
    await ben.renew();
    expect(ben.isHeld).toBe(true);
  });

  it('reports an unknown outcome, and refuses operations without a token', async () => {
    const lost = () => Promise.resolve({ type: 'info', value: null, error: 'no answer' } as const);
    const lock = new Lock({ query: lost, command: lost }, 'printer');
    await expect(lock.acquire()).rejects.toThrow(InDoubt);
    await expect(lock.renew()).rejects.toThrow('was not acquired');
    expect(lock.isHeld).toBe(false);
  });
});
