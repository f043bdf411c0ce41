// Without HOST, a server that answers each request with ten digits. With it, a client that asks every 100 ms, prints
// what happens to its connection, and connects again when it has ended.
import { connect, createServer } from 'node:net';

const { HOST, TIMEOUT_MS } = process.env;

function dial() {
  const socket = connect(80, HOST, () => socket.write('?'));
  if (TIMEOUT_MS !== undefined)
    socket.setTimeout(Number(TIMEOUT_MS), () => {
      console.log('timeout');
      socket.destroy();
    });
  let received = 0;
  socket.on('data', (data) => {
    console.log(String(data));
    received += data.length;
    if (received % 10 === 0) setTimeout(() => socket.writable && socket.write('?'), 100);
  });
  socket.on('end', () => console.log('end'));
  socket.on('error', ({ code }) => console.log(code));
  socket.on('close', () => setTimeout(dial, 10));
}

let newest;
function serve(socket) {
  newest = socket;
  socket.on('error', () => {});
  socket.on('data', () => {
    if (socket !== newest) console.log('request on an old connection');
    socket.write('0123456789');
  });
}

if (HOST !== undefined) dial();
else createServer(serve).listen(80);
