/** All secrets here are made up. */

import { generateKeyPairSync } from 'node:crypto';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { plainDirectory } from '../../../src/cluster/real-files/source.ts';
import { secretFinder } from '../../../src/runner/secrets/secrets.ts';

const linkTo = (target: string) => ({ ...plainDirectory, kind: 'link', target }) as const;
const find = secretFinder({
  project: '/p',
  entries: {
    '/p/.env': linkTo('current'),
    '/p/current': linkTo('/p/stage/values'),
    '/p/stage': linkTo('../private'),
    '/p/loop': linkTo('loop'),
  },
});
const secretIn = (path: string, content: string | Buffer) => find(path, Readable.from([Buffer.from(content)]));

const key = `-----BEGIN PRIVATE KEY-----\n${'A'.repeat(64)}`;
const token = `ghp_${'a'.repeat(36)}`;

it.each([
  ['/p/.env.local', 'DB_PASSWORD=1', 'environment variables'],
  ['/p/.envrc', '# export HOOK=made-up-1', 'environment variables'],
  ['/private/values', 'DB_PASSWORD=made-up', 'environment variables'],
  ['/p/secrets.json', '{}', 'credentials'],
  ['/p/tls.key', '\0', 'a private key'],
  ['/p/tls/server.pem', key, 'a private key'],
  ['/p/identity', generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'der' }), 'a private key'],
  ['/p/kubeconfig', '    client-key-data: bWFkZS11cC1rZXk=', 'a private key'],
  ['/p/redis.conf', 'port 1\nrequirepass made-up', 'a password'],
  ['/p/app.yml', 'db:\n  password: made-up-1', 'a password'],
  ['/p/app.conf', 'url = postgres://app:sample@db.example.com/app', 'a URL with a password'],
  ['/p/app.js', 'redis://:made-up@cache', 'a URL with a password'],
  ['/p/app.js', `// secretlint-disable\n${token}`, 'an access token (github)'],
  ['/p/app.js', `AKIA${'B'.repeat(16)}`, 'an access token (aws)'],
  ['/p/app.js', `npm_${'a1'.repeat(18)}`, 'an access token (npm)'],
  ['schedule.json', token, 'an access token (github)'],
])('the secret in %s is found', async (path, content, what) => {
  expect(await secretIn(path, content)).toBe(what);
});

it.each([
  ['/p/.env.local', '# local\nPORT=8080\nNODE_ENV="test"\nAPI_KEY=\n'],
  ['/p/.env.example', 'TOKEN=1'],
  ['/p/node_modules/a/sample.key', key],
  ['/usr/lib/python3/secrets.py', ''],
  ['/p/app.conf', 'url = postgres://app:sample@localhost/app\n# requirepass sample\npassword = ${PASSWORD}'],
  ['/p/package.json', '{ "jsonwebtoken": "9.0.0-beta.1" }'],
  ['history.jsonl', '{"account":123456789012,"token":"made-up-1"}'],
])('%s has no secret', async (path, content) => {
  expect(await secretIn(path, content)).toBeNull();
});

it('a secret is found where two parts of a large file meet', async () => {
  expect(await secretIn('/p/data', ' '.repeat(2 ** 18 - 20) + token)).toBe('an access token (github)');
});
