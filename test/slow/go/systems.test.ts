/** Real projects in Go, at pinned versions from the module proxy. Their first build takes minutes. */

import { expect, it } from 'vitest';
import { readHistoryFile, runTest } from '../../../src/public/index.ts';
import { inRepository, seedsOf, withGo } from '../../go/go.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const store = temporaryFolder('go-systems');
const timeout = 1_800_000;

withGo('real systems in Go', () => {
  it.each([['etcd'], ['nats'], [inRepository('test/go/shop/shop.clew.ts')]])(
    '%s is the same run twice',
    { timeout },
    async (system) => {
      const run = await seedsOf({ system, faults: ['kill', 'partition'] });
      const [first, again] = [await run(1), await run(1, 'full')];
      expect(first.history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(10);
      expect(again.hash).toBe(first.hash);
    },
  );

  it(
    'gin reaches PostgreSQL by pgx and lib/pq with TLS, Redis, and an outside service by HTTPS',
    { timeout },
    async () => {
      const system = inRepository('test/go/shop/shop.clew.ts');
      const { runs } = await runTest({
        system,
        cluster: 'sim',
        faults: ['none'],
        timeLimitS: 2,
        rate: 20,
        seed: 1,
        storeDirectory: store,
      });
      expect(runs[0]).toMatchObject({ valid: true });
      const history = readHistoryFile(`${runs[0]?.directory ?? ''}/history.jsonl`);
      expect(new Set(history.filter(({ process }) => process !== 'nemesis').map(({ type }) => type))).toEqual(
        new Set(['invoke', 'ok']),
      );
    },
  );
});
