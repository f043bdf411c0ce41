/** The record of where a run's files have made-up secrets. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { projectMasker } from '../../../src/runner/secrets/project-secrets.ts';
import { SecretMasker } from '../../../src/runner/secrets/secret-masker.ts';
import { readPlacedSecrets, writeSecretPlaces } from '../../../src/runner/secrets/secret-places.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const root = temporaryFolder('secret-places');
const secret = 'made-up-wörds';

async function recorded(name: string, content: string | Buffer) {
  const directory = join(root, name);
  const [file, record] = [join(directory, 'log'), join(directory, 'secret-places.json')];
  mkdirSync(directory);
  writeFileSync(file, content);
  const masker = new SecretMasker();
  masker.addKnown('DB_PASS', secret);
  await writeSecretPlaces(directory, [file], masker);
  return { directory, file, record };
}

it.each([
  ['far into a file', `${'.'.repeat(5e6)}${secret}`],
  ['where two windows meet', `${'.'.repeat(2 ** 18 - 4)}${secret}`],
  ['in a compressed file', gzipSync(`with ${secret}`)],
])('a secret is found again %s', async (name, content) => {
  expect(await readPlacedSecrets((await recorded(name, content)).directory)).toContain(secret);
});

it('a secret is found again after its file was rewritten, and no other text is taken for it', async () => {
  const { directory, file } = await recorded('rewritten', secret);
  writeFileSync(file, `another beginning, and then ${secret}`);
  expect(await readPlacedSecrets(directory)).toEqual([secret]);
  writeFileSync(file, 'another text without it');
  expect(await readPlacedSecrets(directory)).toEqual([]);
});

it('nothing is recorded about a secret that the files do not have', async () => {
  expect(existsSync((await recorded('none', 'harmless')).record)).toBe(false);
});

it.each([
  ['damaged', '{'],
  ['later', '{"version":2,"secrets":[]}'],
  ['outside', '{"version":1,"secrets":[{"length":1,"crc32":1,"offsets":{"../other":0}}]}'],
])('a record that cannot be followed is an error: %s', async (name, text) => {
  const { directory, record } = await recorded(name, secret);
  writeFileSync(join(root, 'other'), secret);
  writeFileSync(record, text);
  await expect(readPlacedSecrets(directory)).rejects.toThrow(/^cannot /);
});

it('the name of a stored system is not masked, since links lead to it', async () => {
  const run = join(root, 'store/web2shop-service/run');
  mkdirSync(run, { recursive: true });
  writeFileSync(join(run, 'test.json'), '{}');
  const masker = await projectMasker({ directories: [join(root, 'store')] });
  masker.addKnown('DB_PASS', 'web2shop-service:pw');
  expect(masker.mask('web2shop-service~run web2shop-service:pw')).toBe(`web2shop-service~run ${'*'.repeat(19)}`);
});
