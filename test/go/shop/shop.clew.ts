import * as fc from 'fast-check';
import { defineSystem, postgres, redis } from 'clew/system';

export const system = defineSystem({
  name: 'shop',
  sizes: [1],
  port: 8080,
  needs: { db: postgres(), redis: redis(), 'rates.test': ({ url }) => new Response(`asked for ${url}`) },
  run: () => ({ command: ['go', 'run', '.'] }),
  operations: {
    visit: { arguments: [fc.constantFrom('pgx', 'postgres', 'redis')], call: ({ post }, by) => post(`/${by}`) },
    rate: { call: ({ post }) => post('/outside') },
  },
  promise: class {
    counts = { sql: 0, redis: 0 };
    visit(by: string) {
      return ++this.counts[by === 'redis' ? by : 'sql'];
    }
    rate() {
      return 'asked for https://rates.test/euro';
    }
  },
});
