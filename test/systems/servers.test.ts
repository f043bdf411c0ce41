import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { system as patroni } from '../../systems/servers/patroni.ts';

const read = (path: string): Promise<string> => readFile(resolve(import.meta.dirname, '../..', path), 'utf8');

it('docs/start/first-cluster.md shows examples/etcd.ts verbatim', async () => {
  expect(await read('docs/start/first-cluster.md')).toContain(`\`\`\`ts\n${await read('examples/etcd.ts')}\`\`\``);
});

it.each([
  ['start/first-cluster', 'examples/etcd.ts', 45],
  ['guides/compose', 'examples/redis-replicas/redis.ts', 30],
  ['start/your-server', 'examples/redis-stream.ts', 85],
  ['start/your-server', 'systems/servers/redis-feed.ts', 59],
  ['start/your-server', 'systems/servers/redis-sentinel.ts', 75],
])('docs/%s.md links to %s, which has at most %i lines', async (page, path, linesMax) => {
  expect(await read(`docs/${page}.md`)).toContain(`](../../${path})`);
  expect((await read(path)).trimEnd().split('\n').length).toBeLessThanOrEqual(linesMax);
});

it.each([
  ['etcd', 'read', 'reads'],
  ['mongodb', 'reads', 'read'],
  ['redis-sentinel', 'maylose', 'mayLose'],
])('%s refuses the misspelt setting %s', async (system, name, expected) => {
  await expect(resolveOptions({ system, settings: { [name]: false } })).rejects.toThrow(
    `unknown setting "${name}"; did you mean "${expected}"?`,
  );
});

it('Patroni claims that its replicas agree, so it rebuilds a standby whose rewind has failed', () => {
  const files = patroni.roles?.['pg']?.files?.({ nodes: [], settings: {} } as never);
  expect(JSON.parse(String(files?.['patroni.yml']))).toMatchObject({
    postgresql: { remove_data_directory_on_rewind_failure: true },
  });
});
