// Makes one request on each of 30 connections, and prints the response and the error.
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

await sleep(1500);
for (let i = 0; i < 30; i++) {
  const events = [];
  const socket = connect(Number(process.env.PORT), process.env.HOST);
  socket.on('data', (chunk) => events.push(chunk)).on('error', ({ code }) => events.push(code));
  socket.write('hello');
  await new Promise((resolve) => socket.on('close', resolve));
  console.log(events.join(' '));
}
