// nats-server 2.14.10. Mended in: none.
// Needs `nats-server` 2.14 or later, or else Go.
import { setTimeout as sleep } from 'node:timers/promises';
import { until, verdict } from '../servers.mjs';
import { hold, leaderAt, servers } from './cluster.mjs';

/** Returns null if the old leader has stepped down first, or if its reply came second. */
async function rejectedButStored(subject) {
  const old = await until(() => leaderAt(servers[0]));
  const { request } = servers.find(({ name }) => name !== old);
  // A partition, until the other two have elected a leader and stored a message.
  hold((route) => route.servers.includes(old));
  const { seq } = await until(async () => {
    const reply = await request(subject, 'first');
    return reply.seq > 0 && reply;
  });
  // It heals. TCP retransmits on each connection at its own time, and the one with Raft comes last.
  hold((route) => route.servers.includes(old) && route.isSystem);
  await sleep(100);
  const { error } = await request(subject, 'second', `Nats-Expected-Last-Subject-Sequence: ${seq}`);
  hold(() => false);
  await sleep(3000);
  const last = JSON.stringify({ last_by_subj: subject });
  const { data } = await until(async () => (await request('$JS.API.STREAM.MSG.GET.data', last)).message);
  return [10_071, 10_164].includes(error?.err_code) && atob(data) === 'second' ? error : null;
}

/** Publishes two messages, each once. Returns the last message of the subject, and their acknowledgements. */
async function publishAroundFailover(subject, header) {
  const old = await until(() => leaderAt(servers[0]));
  const [near, far] = servers.filter(({ name }) => name !== old);
  hold((route) => route.servers.includes(old));
  await until(async () => (await near.request('data.probe', '')).seq > 0);
  const first = await near.request(subject, 'first', header);
  // The connection with the old leader's copy of that message recovers only when it leads again.
  hold((route) => route.servers.includes(old) && route.servers.includes(near.name) && !route.isSystem);
  await sleep(1000);
  await until(async () => {
    if ((await leaderAt(far)) === old) return true;
    await far.request('$JS.API.STREAM.LEADER.STEPDOWN.data', JSON.stringify({ placement: { preferred: old } }));
    return sleep(500, false);
  });
  const second = await far.request(subject, 'second');
  hold(() => false);
  await sleep(1000);
  const query = JSON.stringify({ last_by_subj: subject });
  const last = await until(async () => (await far.request('$JS.API.STREAM.MSG.GET.data', query)).message);
  return { first, second, last };
}

let error = null;
for (let attempt = 0; attempt < 5 && error === null; attempt++) error = await rejectedButStored(`data.${attempt}`);
verdict(error !== null, `a conditional publish was rejected with ${JSON.stringify(error)}, and its message is stored`);

const header = process.argv.includes('--message-id') ? 'Nats-Msg-Id: 1' : undefined;
const { first, second, last } = await publishAroundFailover('data.twice', header);
verdict(
  first.seq < second.seq && atob(last.data) === 'first',
  `"first" was acknowledged as ${first.seq} and "second" as ${second.seq}; the last message is "${atob(last.data)}", as ${last.seq}`,
);
process.exit(0);
