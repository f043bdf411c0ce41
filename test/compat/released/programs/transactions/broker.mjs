// A broker in memory, with transactions and one consumer group. With the mistake "aborts", aborted messages are delivered.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const messages = [];
const producers = new Map();
const committed = {};

/** A consumer stops before the first message of an open transaction. */
function fetch({ from }) {
  const polled = {};
  for (const [name, first] of Object.entries(from))
    for (const { offset, value, state } of messages.filter(({ log }) => log === name).slice(first)) {
      if (state === 'open') break;
      if (state === 'committed' || process.argv[2] === 'aborts') (polled[name] ??= []).push([offset, value]);
    }
  return polled;
}

function end(id, state) {
  for (const message of messages) if (message.id === id && message.state === 'open') message.state = state;
}

const methods = {
  fetch,
  init({ id }) {
    end(id, 'aborted');
    producers.set(id, { epoch: (producers.get(id)?.epoch ?? 0) + 1 });
    return producers.get(id).epoch;
  },
  send({ id, log, value }) {
    const offset = messages.filter((one) => one.log === log).length;
    messages.push({ id, log, offset, value, state: id === undefined ? 'committed' : 'open' });
    return offset;
  },
  consume({ id, logs }) {
    const from = Object.fromEntries(logs.map((log) => [log, committed[log] ?? 0]));
    producers.get(id).from = from;
    return fetch({ from });
  },
  commit({ id, offsets }) {
    const isStale = Object.keys(offsets).some((log) => producers.get(id).from[log] !== (committed[log] ?? 0));
    if (isStale) return { error: 'another member has consumed these messages' };
    Object.assign(committed, offsets);
    return end(id, 'committed');
  },
  abort: ({ id }) => end(id, 'aborted'),
};

createServer(async (request, response) => {
  const body = await json(request);
  const isFenced = body.f !== 'init' && body.epoch !== producers.get(body.id)?.epoch;
  response.end(JSON.stringify(isFenced ? { error: 'the producer is fenced' } : (methods[body.f](body) ?? null)));
}).listen(8080);
