// Each request is a call through the breaker, to a service that is sometimes slow and often fails.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import CircuitBreaker from 'opossum';

const breaker = new CircuitBreaker(
  async () => {
    const fails = Math.random() < 0.6;
    await sleep(Math.random() < 0.2 ? 500 * Math.random() : 1);
    if (fails) throw new Error('down');
  },
  { resetTimeout: 200 },
);
let isTried = false;
let answer = 'closes after trials';
breaker.on('halfOpen', () => (isTried = false));
breaker.on('fire', () => (isTried ||= breaker.halfOpen));
breaker.on('close', () => isTried || (answer = 'has closed without a trial'));

createServer(async (_request, response) => {
  await breaker.fire().catch(() => {});
  response.end(answer);
}).listen(8080);
