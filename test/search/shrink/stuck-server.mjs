// A server that is stuck after a restart, and for another reason after a second one.
import { appendFileSync, statSync } from 'node:fs';
import { createServer } from 'node:net';

appendFileSync('starts', '.', { flush: true });
const restarts = statSync('starts').size - 1;
const problem = restarts === 0 ? null : `the ${restarts === 1 ? 'log' : 'snapshot'} is missing`;
if (problem !== null) setInterval(() => console.log(problem), 100);

const role = () => (process.argv[2] === 'n1' && process.uptime() > 0.3 ? 'leader' : 'follower');
createServer((socket) => socket.end(JSON.stringify({ role: role(), problem }))).listen(8080);
