/** Where the secrets of a project come from, and which files of a pack may hold one. All of them are made up. */

import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { secretsAmong, settingsOfCommand } from '../../../src/runner/secrets/known-secrets.ts';
import { maskerOf } from '../../../src/runner/secrets/project-secrets.ts';
import { secretFinder } from '../../../src/runner/secrets/secrets.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { scriptedSystemUnderTest } from '../scripted-cluster.ts';

const folder = temporaryFolder('secret-sources');

it('a command has secrets as options with a value, and as variables', () => {
  const command = ['server', 'TOKEN=one', '--password', 'two', '--secret', '--api-key=three', 'password', 'four'];
  expect(secretsAmong(settingsOfCommand(command)).map(([, secret]) => secret)).toEqual(['one', 'two', 'three']);
});

it("the passwords of a definition's command, variables and files are masked, unless one is its name", async () => {
  writeFileSync(join(folder, 'server.conf'), 'password = in-its-file\n');
  const run = () => ({
    command: ['server', '--password', 'in-its-command', 'server.conf'],
    env: { DB_PASS: 'in-its-variable', OWN_PASS: 'my-project' },
  });
  const { system } = scriptedSystemUnderTest({ fields: { name: 'my-project', run } });
  const masker = await maskerOf({ system, module: join(folder, 'definition.ts') });
  const words = ['in-its-command', 'in-its-variable', 'in-its-file', 'my-project'];
  expect(words.filter((word) => !masker.occursIn(word))).toEqual(['my-project']);
  expect(masker.unmasked).toContain('OWN_PASS');
});

const binaryKey = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'der' });

it.each<[string, string | Buffer, string | null]>([
  ['/app/.env', '# a comment\n\nPORT=8080\nLEVEL="debug"\nTOKEN=', null],
  ['/app/.env', 'PIN=1234', 'environment variables'],
  ['/app/.env', 'HOST=db.internal-7', 'environment variables'],
  ['/app/.env', 'not a setting', 'environment variables'],
  ['/app/node_modules/a/.env', 'PIN=1234', 'environment variables'],
  ['/app/node_modules/a/a.conf', 'requirepass made-up', null],
  ['/app/a.conf', 'requirepass made-up', 'a password'],
  ['/app/a.yml', 'password: Made-up-7', 'a password'],
  ['/app/a.js', 'password: Made-up-7', null],
  ['/app/a.bin', '\0\nrequirepass made-up', null],
  ['/app/a.der', binaryKey, 'a private key'],
  ['/app/a.txt', '0 is how such a key begins', null],
])('what the file %s seems to hold (%#)', async (path, content, expected) => {
  const secretIn = secretFinder({ project: '/app', entries: {} });
  expect(await secretIn(path, Readable.from([Buffer.from(content)]))).toBe(expected);
});
