import { createRequire } from 'node:module';
import { serve } from '../serve.mjs';
import { sink } from './sink.mjs';

const require = createRequire(import.meta.url);
const heard = await sink(8126);
// Nothing but traces, and these to the sink.
Object.assign(process.env, { DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false', DD_CRASHTRACKING_ENABLED: 'false' });
require('dd-trace').init({ url: 'http://127.0.0.1:8126', flushInterval: 0, remoteConfig: { enabled: false } });
const ask = require('./traced.cjs');
serve(async () => {
  await ask();
  const trace = await heard(({ body }) => body.includes('GET /hello/:name'));
  return ['express.request', 'GET /hello/:name'].filter((name) => trace?.body.includes(name));
});
