import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseQueue } from '../../../src/search/remote/address.ts';
import { sendModules } from '../../../src/search/remote/code.ts';
import { connect } from '../../../src/search/remote/queue.ts';
import { hasRedis, startRedis } from './redis.ts';

it.skipIf(!hasRedis)('a module is resolved from the current working directory', async () => {
  const redis = await startRedis();
  const before = process.cwd();
  const folder = await mkdtemp(join(tmpdir(), 'clew-code-'));
  try {
    const connection = await connect(parseQueue(redis.url), () => undefined);
    expect(Object.keys(await sendModules(connection, ['./examples/one-copy.ts']))).toHaveLength(1);
    await writeFile(join(folder, 'mine.ts'), 'export const mine = 1;\n');
    process.chdir(folder);
    expect(Object.keys(await sendModules(connection, ['./mine.ts']))).toEqual(['./mine.ts']);
  } finally {
    process.chdir(before);
    await redis.stop();
    await rm(folder, { recursive: true });
  }
});

it.skipIf(!hasRedis)("a service's secret goes into the queue only if the user allows that", async () => {
  const redis = await startRedis();
  const folder = await mkdtemp(join(tmpdir(), 'clew-code-'));
  const name = join(folder, 'mine.ts');
  const send = async (allowsSecrets: boolean) => {
    const connection = await connect(parseQueue(redis.url), () => undefined, allowsSecrets);
    return Object.keys(await sendModules(connection, [name], { name, scripts: [], folders: [folder], files: [] }));
  };
  try {
    await writeFile(join(folder, 'package.json'), '{}');
    await writeFile(name, 'export const mine = 1;\n');
    await writeFile(join(folder, '.env'), 'PORT=8080\n');
    expect(await send(false)).toEqual([name]);
    await writeFile(join(folder, '.env.production'), 'DB_PASSWORD=made-up-4711\n');
    await expect(send(false)).rejects.toThrow('may have secrets: .env.production');
    expect(await send(true)).toEqual([name]);
  } finally {
    await redis.stop();
    await rm(folder, { recursive: true });
  }
});
