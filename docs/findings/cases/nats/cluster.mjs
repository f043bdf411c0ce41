// Starts three servers with the stream `data`. All routes between them go through proxies, which can hold traffic.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, host, until } from '../servers.mjs';
import { folder, startServer } from './server.mjs';

/** Each pair of servers has a connection for the system account, which carries Raft, and others for the clients' messages. */
const routes = new Set();
let isHeld = () => false;

export function hold(predicate) {
  isHeld = predicate;
  for (const route of routes) if (!isHeld(route)) for (const [to, data] of route.queue.splice(0)) to.write(data);
}

/** Isolates one server and reconnects the others. What was held is lost, as when a partition outlasts its connections. */
export function cutOff(name) {
  for (const route of routes) for (const [to] of route.queue.splice(0)) to.destroy();
  hold((route) => route.servers.includes(name));
}

function proxyOf({ name, routePort, proxyPort }) {
  createServer((near) => {
    const far = connect(routePort, host);
    const route = { servers: [name], isSystem: false, queue: [] };
    routes.add(route);
    const forward = (from, to) => {
      from.setNoDelay().on('error', () => {});
      from.on('close', () => (to.destroy(), routes.delete(route)));
      from.on('data', (data) => (isHeld(route) ? route.queue.push([to, data]) : to.write(data)));
    };
    near.on('data', (data) => {
      // The first INFO describes the server that has connected; later ones are about others.
      const [info] = /^INFO .*/m.exec(data.toString()) ?? [];
      if (info === undefined || route.servers.length === 2) return;
      route.servers.push(JSON.parse(info.slice('INFO '.length)).server_name);
      route.isSystem = info.includes('"route_account":"$SYS"');
    });
    forward(near, far);
    forward(far, near);
  }).listen(proxyPort, host);
}

/** Returns a function that sends a request. As in the official clients, the first reply is the result. */
async function clientOf({ port }) {
  const socket = connect(port, host).setNoDelay();
  await once(socket, 'connect');
  const waiting = new Map();
  let [inbox, count] = ['', 0];
  createInterface(socket).on('line', (line) => {
    if (line === 'PING') socket.write('PONG\r\n');
    else if (line.startsWith('MSG ')) inbox = line.split(' ')[1];
    else if (line.startsWith('{')) waiting.get(inbox)?.(JSON.parse(line));
  });
  socket.write(`CONNECT {"verbose":false,"headers":true}\r\nSUB inbox.${port}.* 1\r\n`);
  return (subject, body, header) => {
    const reply = `inbox.${port}.${count++}`;
    const head = `NATS/1.0\r\n${header === undefined ? '' : `${header}\r\n`}\r\n`;
    socket.write(`HPUB ${subject} ${reply} ${head.length} ${head.length + body.length}\r\n${head}${body}\r\n`);
    return Promise.race([new Promise((resolve) => waiting.set(reply, resolve)), sleep(1000, {})]);
  };
}

export const servers = [];
for (const name of ['n1', 'n2', 'n3'])
  servers.push({ name, port: await freePort(), routePort: await freePort(), proxyPort: await freePort() });
for (const server of servers) {
  const { name, port, routePort, proxyPort } = server;
  const others = servers.filter((other) => other !== server).map((other) => `"nats://${host}:${other.proxyPort}"`);
  const lines = [
    `server_name: ${name}`,
    `listen: "${host}:${port}"`,
    `jetstream { store_dir: "${join(folder, name)}" }`,
    `cluster { name: c, listen: "${host}:${routePort}", advertise: "${host}:${proxyPort}", routes: [${others}] }`,
  ];
  writeFileSync(join(folder, `${name}.conf`), lines.join('\n'));
  proxyOf(server);
  server.pid = startServer('-c', join(folder, `${name}.conf`)).pid;
}
for (const server of servers) server.request = await until(() => clientOf(server));

const stream = JSON.stringify({ name: 'data', subjects: ['data.>'], num_replicas: 3 });
await until(async () => (await servers[0].request('$JS.API.STREAM.CREATE.data', stream)).config);
export const leaderAt = async ({ request }) => (await request('$JS.API.STREAM.INFO.data', '')).cluster?.leader;
