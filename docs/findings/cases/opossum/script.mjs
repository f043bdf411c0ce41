// opossum 10.0.0. Mended in: none.
// A call from before the failures ends while the circuit is half open.
import { setTimeout as sleep } from 'node:timers/promises';
import CircuitBreaker from 'opossum';
import { verdict } from '../servers.mjs';

const breaker = new CircuitBreaker((answer) => answer(), { resetTimeout: 200 });
const slow = Promise.withResolvers();
const old = breaker.fire(() => slow.promise);

let reached = 0;
const failing = () => breaker.fire(() => Promise.reject(new Error(`down, call ${++reached}`))).catch(() => {});
while (!breaker.opened) await failing();
while (!breaker.halfOpen) await sleep(10);
slow.resolve();
await old;

reached = 0;
await Promise.all(Array.from({ length: 20 }, failing));
verdict(reached > 1, `no trial has succeeded, and ${reached} of 20 calls reach the service that is still down`);
breaker.shutdown();
