/** `server.mjs OUTPUT [deaf]` prints its first argument. Unless it is deaf, it then responds to every request. */

import { createServer } from 'node:http';

const [, , output, mode] = process.argv;
console.log(output);
if (mode === 'deaf') setInterval(() => undefined, 60_000);
else createServer((_request, response) => response.end()).listen(8080);
