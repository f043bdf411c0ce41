import http from 'node:http';
import next from 'next';
import { json } from '../probe.mjs';
import { serve } from '../serve.mjs';

const app = next({ dev: false, dir: `${import.meta.dirname}/site` });
await app.prepare();
http.createServer(app.getRequestHandler()).listen(3000);
serve(async () => [
  /Hello \w+/.exec(await (await fetch('http://127.0.0.1:3000/?name=anna')).text())?.[0],
  await (await fetch('http://127.0.0.1:3000/api/echo', json({ a: 1 }))).json(),
  (await fetch('http://127.0.0.1:3000/missing')).status,
]);
