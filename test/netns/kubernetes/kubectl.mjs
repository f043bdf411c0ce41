// Stands in for kubectl. It sends its arguments and its input to cluster.ts, whose first byte says whether the call has failed.
import { connect } from 'node:net';

const socket = connect({ path: process.env.STAND_IN, allowHalfOpen: true });
socket.write(`${JSON.stringify(process.argv.slice(2))}\n`);
process.stdin.pipe(socket);
socket.once('data', (first) => {
  const code = Number(String.fromCharCode(first[0]));
  const output = code === 0 ? process.stdout : process.stderr;
  output.write(first.subarray(1));
  socket.pipe(output);
  socket.on('end', () => output.write('', () => process.exit(code)));
});
