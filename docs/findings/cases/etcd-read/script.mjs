// etcd 3.6.8, and Debian's 3.4.23. Mended in: etcd 3.6.9.
// Needs Go unless the variable ETCD names the program. With `--control` the repeated request arrives last.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { etcdProgram, kill, newUrl, startMember } from '../etcd.mjs';
import { newFolder } from '../programs.mjs';
import { host, until, verdict } from '../servers.mjs';

const program = etcdProgram('3.6.8');
const members = [];
for (const name of ['m0', 'm1', 'm2'])
  members.push({ name, folder: newFolder(), client: await newUrl(), peer: await newUrl() });

/** For each delayed link, the writes that wait. The proxies never lose, repeat or reorder bytes of a connection. */
const delayed = new Map();
const link = (from, to) => `${from?.name} to ${to?.name}`;
const delay = (from, to) => delayed.set(link(from, to), []);
const takeWaiting = (from, to) => delayed.get(link(from, to)).splice(0);
const deliver = (writes) => writes.forEach((write) => write());

for (const member of members) {
  const server = createServer((near) => {
    const far = connect(new URL(member.peer).port, host);
    let callerId;
    const caller = () => members.find(({ id }) => id !== undefined && id === callerId);
    const pass = (name, write) => (delayed.has(name) ? delayed.get(name).push(write) : write());
    near.on('data', (data) => {
      callerId ??= /^X-Server-From: (\w+)/im.exec(data.toString('latin1'))?.[1];
      pass(link(caller(), member), () => far.write(data));
    });
    far.on('data', (data) => pass(link(member, caller()), () => near.write(data)));
    for (const socket of [near, far])
      socket
        .setNoDelay()
        .on('error', () => {})
        .on('close', () => (near.destroy(), far.destroy()));
  }).listen(0, host);
  await once(server, 'listening');
  member.proxy = `http://${host}:${server.address().port}`;
}

async function request({ client }, path, body = {}) {
  const options = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(5000) };
  const response = await fetch(`${client}/v3/${path}`, options);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
const key = btoa('key');
const put = (member, value) => until(() => request(member, 'kv/put', { key, value: btoa(value) }));
const read = (member) =>
  request(member, 'kv/range', { key }).then(
    ({ kvs }) => atob(kvs[0].value),
    () => 'an error',
  );

async function leaderAmong(some) {
  for (const member of some) {
    const { header, leader } = await request(member, 'maintenance/status');
    if (leader === header.member_id) return member;
  }
  return undefined;
}

async function attempt() {
  await put(members[0], 'old');
  const leader = await until(() => leaderAmong(members));
  const [a, b] = members.filter((member) => member !== leader);

  // A's request for a read index reaches the leader. Both followers respond to the heartbeats that carry its id.
  delay(a, leader);
  delay(b, leader);
  void read(a);
  await sleep(100);
  deliver(takeWaiting(a, leader));
  await sleep(150);

  // A's response confirms the request, but A does not hear that. It repeats the request after 500 ms.
  delay(leader, a);
  delay(leader, b);
  deliver(takeWaiting(a, leader));
  await sleep(500);
  const [repeatedRequest, lateResponses] = [takeWaiting(a, leader), takeWaiting(b, leader)];

  leader.child.kill('SIGSTOP');
  await put(await until(() => leaderAmong([a, b])), 'new');
  leader.child.kill('SIGCONT');

  // The repeated request queues behind this read, and B's late responses confirm both.
  const result = read(leader);
  const late = [repeatedRequest, lateResponses];
  for (const writes of process.argv.includes('--control') ? late.toReversed() : late) {
    await sleep(100);
    deliver(writes);
  }
  await sleep(200);
  for (const writes of delayed.values()) deliver(writes);
  delayed.clear();
  return result;
}

for (const member of members) startMember(program, member, members);
process.prependListener('exit', () => members.forEach(kill));
for (const member of members)
  member.id = BigInt((await until(() => request(member, 'maintenance/status'))).header.member_id).toString(16);

// A split vote or a slow machine can spoil an attempt.
const results = [];
while (results.length < 5 && !results.includes('old')) {
  await sleep(2000);
  results.push(await attempt());
}
verdict(results.includes('old'), `after "new" was acknowledged, linearizable reads returned: ${results.join(', ')}`);
process.exit(0);
