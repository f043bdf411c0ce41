// A name server as a usual machine has one: it knows `localhost`, and says of any other name that there is none.
import { createSocket } from 'node:dgram';

const server = createSocket('udp4', (query, from) => {
  const end = query.indexOf(0, 12) + 5;
  const isKnown = query.toString('latin1', 12, end).toLowerCase() === '\x09localhost\0\0\x01\0\x01';
  const header = [...query.subarray(0, 2), 0x81, isKnown ? 0x80 : 0x83, 0, 1, 0, Number(isKnown), 0, 0, 0, 0];
  const record = isKnown ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1] : [];
  server.send(Buffer.from([...header, ...query.subarray(12, end), ...record]), from.port, from.address);
});
server.bind(53, '127.0.0.1');
