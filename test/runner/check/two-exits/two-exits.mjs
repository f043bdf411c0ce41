/** A server of ids that logs the error in `ERROR` at its fifth request, and exits. */
import { createServer } from 'node:http';

let count = 0;
createServer((_request, response) => {
  if (++count === 5) {
    console.error(`2026-01-01 10:00:00 | ERROR | ${process.env.ERROR}`);
    process.exit(1);
  }
  response.end(String(Date.now() * 100 + count));
}).listen(8080);
