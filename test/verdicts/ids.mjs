/** Gives out ids, and reports a made-up state of replication: `ids.mjs INDEX BUG HOST_OF_N1`. */

import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const [, , index, bug, first] = process.argv;
let polls = 0;
let idsWithoutFirst = 0;

const reachesFirst = () =>
  fetch(`http://${first}:8080/digest`, { signal: AbortSignal.timeout(50) }).then(Boolean, () => false);

const routes = {
  async '/id'() {
    const queueMax = { 'needs-n1': 0, 'full-queue': 1 }[bug];
    if (queueMax !== undefined) idsWithoutFirst = (await reachesFirst()) ? 0 : idsWithoutFirst + 1;
    if (idsWithoutFirst > queueMax) return null;
    return bug === 'same-id' ? 'one' : randomUUID();
  },
  '/digest': () => (index === '2' && bug === 'diverges' ? 'other' : index === '2' && bug === 'empty' ? null : 'same'),
  '/status'() {
    polls++;
    return {
      role: index === '0' || bug === 'two-leaders' ? 'leader' : 'follower',
      ...(bug !== 'no-term' && { term: bug === 'term-falls' && polls > 2 ? 1 : 2 }),
      // It rises again, or this node would also lag behind those whose index has not fallen yet.
      commit: bug === 'commit-falls' && polls === 3 ? 1 : 2,
    };
  },
};

createServer(async (request, response) => response.end(JSON.stringify(await routes[request.url]()))).listen(8080);
