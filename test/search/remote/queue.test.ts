import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { canary } from '../../../src/search/remote/remote-workers.ts';
import { checkTrust } from '../../../src/search/remote/queue.ts';
import { parseQueue } from '../../../src/search/remote/address.ts';
import { unpackRun } from '../../../src/search/remote/run-files.ts';
import { drawFor, runSeed } from '../../../src/search/fuzz/execute/work.ts';

describe('the address of a queue', () => {
  it('is shown without its password', () => {
    const address = parseQueue('rediss://me:secret@10.0.0.7:6380/1?x=secret');
    expect(String(address)).toBe('rediss://10.0.0.7:6380/1');
    expect(address.url.password).toBe('secret');
  });

  it.each(['localhost:6379', 'http://localhost', 'redis://', 'secret'])('must not be %s', (text) => {
    expect(() => parseQueue(text)).toThrow('expected a queue such as redis://host:6379');
  });

  it.each([
    'redis://8.8.8.8',
    'redis://:password@8.8.8.8',
    'rediss://8.8.8.8',
    'postgres://me:password@[2001:4860:4860::8888]/clew',
  ])('is rejected if anyone could write to it: %s', async (url) => {
    await expect(checkTrust(parseQueue(url))).rejects.toThrow('is not in a private network');
  });

  it.each(['redis://10.0.0.5', 'rediss://192.168.1.2', 'postgres://me@[fd00::1]/clew'])(
    'needs a password in a private network: %s',
    (url) => expect(checkTrust(parseQueue(url))).rejects.toThrow('has no password'),
  );

  it.each([
    ['redis://127.0.0.1', true],
    ['postgres://[::1]/clew', true],
    ['redis://:password@10.0.0.5', false],
  ])('may be %s', (url, isLocal) => expect(checkTrust(parseQueue(url))).resolves.toEqual({ isLocal }));
});

describe('a queue', () => {
  it('has a canary that fails', async () => {
    const { failures } = await runSeed(await drawFor(canary), canary.firstSeed);
    expect(failures.map(({ failure }) => failure)).toEqual(['linearizable']);
  });

  it.each(['../escaped.json', '/tmp/escaped.json', 'n1/../../escaped.json', '..'])(
    'writes no file of another machine to %s',
    async (path) => {
      const directory = await mkdtemp(join(tmpdir(), 'clew-unpack-'));
      const packed = gzipSync(JSON.stringify({ [path]: 'x' })).toString('base64');
      await expect(unpackRun(packed, join(directory, 'run'))).rejects.toThrow('does not belong there');
      expect(await readdir(directory)).toEqual([]);
      await rm(directory, { recursive: true });
    },
  );
});
