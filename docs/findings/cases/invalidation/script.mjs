// cache-manager 7.2.9, cacheable 2.6.0, async-cache-dedupe 3.4.0, bentocache 1.6.1, p-memoize 8.0.0. Mended in: p-memoize 9.0.0.
// A value changes and is forgotten while the old one is being loaded.
import { verdict } from '../servers.mjs';
import { libraries } from './adapter.mjs';

for (const [name, make] of Object.entries(libraries)) {
  let value = 'old';
  const [began, mayEnd] = [Promise.withResolvers(), Promise.withResolvers()];
  const { get, forget } = make(async () => {
    const read = value;
    began.resolve();
    await mayEnd.promise;
    return read;
  });
  const loading = get('key').catch(() => {});
  await began.promise;
  value = 'new';
  await forget('key');
  mayEnd.resolve();
  await loading;
  const found = await get('key');
  verdict(found !== 'new', `${name} answers with the ${found} value afterwards`);
}
