// @module-tag posix

import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { loginFor } from '../../src/cluster/docker/user-config.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('logins');
// If the user's PATH has a folder that they can't read, a missing helper fails with EACCES.
const environment = { DOCKER_CONFIG: folder, PATH: folder };

/** A helper that knows two registries, and says of others what they all say. */
const helper = `#!/bin/sh
read registry
case "$1 $registry" in
  "get one.example") echo '{"ServerURL":"one.example","Username":"me","Secret":"of the helper"}' ;;
  "get two.example:5000") echo '{"ServerURL":"two.example:5000","Username":"<token>","Secret":"a token"}' ;;
  "get locked.example") echo 'the keychain is locked'; exit 1 ;;
  *) echo 'credentials not found in native keychain'; exit 1 ;;
esac
`;
beforeAll(() => {
  writeFileSync(join(folder, 'docker-credential-fake'), helper);
  chmodSync(join(folder, 'docker-credential-fake'), 0o755);
});

const login = (image: string, config: object) => {
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  return loginFor(image, environment);
};
const auth = Buffer.from('me:a:secret').toString('base64');
const kept = { username: 'me', password: 'a:secret' };

describe('the login for an image', () => {
  test.each([
    ['one.example/team/db:1', 'one.example'],
    ['localhost/db', 'localhost'],
    ['127.0.0.1:5000/db@sha256:00', '127.0.0.1:5000'],
    ['one.example/db', 'https://one.example/v1/'],
    ['redis:7', 'https://index.docker.io/v1/'],
    ['docker.io/team/db', 'https://index.docker.io/v1/'],
  ])('%s is the one stored for %s', async (image, registry) => {
    expect(await login(image, { auths: { 'other.example': {}, [registry]: { auth } } })).toMatchObject(kept);
    expect(await login(image, { auths: { 'other.example': { auth } } })).toBeUndefined();
  });

  test('comes from the credential helper', async () => {
    const ofOne = { username: 'me', password: 'of the helper', serveraddress: 'one.example' };
    const config = { auths: { 'one.example': {}, 'three.example': { auth } }, credHelpers: { 'one.example': 'fake' } };
    expect(await login('one.example/db', config)).toEqual(ofOne);
    expect(await login('three.example/db', config)).toMatchObject(kept);
    expect(await login('two.example:5000/db', { credsStore: 'fake' })).toMatchObject({ identitytoken: 'a token' });
    expect(await login('redis', { credsStore: 'fake' })).toBeUndefined();
  });

  test('fails with a reason if the credential helper fails or is missing', async () => {
    const failing = login('locked.example/db', { credsStore: 'fake' });
    await expect(failing).rejects.toThrow(
      'docker-credential-fake gave no login for locked.example: the keychain is locked',
    );
    await expect(login('redis', { credsStore: 'none' })).rejects.toThrow(
      /^docker-credential-none gave no login .*ENOENT/,
    );
  });
});
