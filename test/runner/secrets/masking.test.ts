/** How made-up secrets are found, and masked in what a CI job publishes. */

// @module-tag posix

import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, expect, it, vi } from 'vitest';
import { escape } from '../../../reports/html/html.ts';
import { plainMarkdown } from '../../../reports/text/github.ts';
import { secretsOfEnvFile } from '../../../src/runner/secrets/known-secrets.ts';
import { projectMasker } from '../../../src/runner/secrets/project-secrets.ts';
import { SecretMasker } from '../../../src/runner/secrets/secret-masker.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const root = temporaryFolder('masking');
const value = 'MadeUp'.padEnd(36, 'x7Yq2');
const token = `ghp_${value}`;

afterEach(() => void vi.unstubAllEnvs());

async function maskerOf(source: string): Promise<SecretMasker> {
  const masker = new SecretMasker();
  await masker.collect(source);
  return masker;
}

it.each([
  `starting with ${token}`,
  JSON.stringify(`line\n${token}`),
  `\u001b[31m${token}`,
  `API_TOKEN=${value}`,
  JSON.stringify(JSON.stringify({ password: value })),
  `server --auth-token ${value}`,
  `Authorization: Bearer ${value}`,
  `postgres://me:${value}@db.invalid/shop`,
  `AWS_SECRET_ACCESS_KEY=${value}abcd`,
  `password=Xk3&${value}`,
  `{"password":"Xk3\\u0026${value}"}`,
  `password: "Xk3vB9qLm* ${value}"`,
  `secret=/${value}`,
  `DB_PASS=${value}`,
  `SECRET_KEY_BASE=${value}`,
  `ENCRYPTION_KEY=${value}`,
  `["server","--password","${value}"]`,
  `password: Some(Secret("${value}"))`,
  `{"password"=>"${value}"}`,
  `{'password': b'${value}'}`,
  `<password>${value}</password>`,
  `{"name":"DB_PASSWORD","value":"${value}"}`,
  `app:${value}@tcp(db.invalid:3306)/app`,
  `Uid=app;Pwd=${value};`,
  `CREATE USER app IDENTIFIED BY '${value}'`,
  `{ name: 'auth', args: [ 'default', '${value}' ] }`,
  `curl -u app:${value}`,
])('a secret that was seen in %j is masked without its label, and when it is shortened', async (source) => {
  const masker = await maskerOf(source);
  expect(masker.mask(source)).not.toMatch(/MadeUp|x7Y/);
  expect(masker.mask(`(${value}) (${value.slice(0, 14)}…`)).toMatch(/^\(\*{36}\) \(\*{14}…$/);
});

it('a token is masked in Markdown, in Base64, and across the chunks of a stream', async () => {
  const masker = await maskerOf(token);
  expect(masker.mask(plainMarkdown(token))).toMatch(/^\*+$/);
  expect(masker.mask(btoa(`user:${token}`))).toMatch(/\*{50}/);
  const log = `${token} ${'.'.repeat(30)}\n`.repeat(100);
  const chunks = Readable.from(Array.from(log.matchAll(/.{1,97}/gs), ([part]) => Buffer.from(part)));
  expect(await text(masker.maskStream(chunks))).toBe(log.replaceAll(token, '*'.repeat(40)));
});

it('a private key is masked in the lines of a log', async () => {
  const lines = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).split('\n');
  const log = lines.map((name) => JSON.stringify({ name })).join('\n');
  expect((await maskerOf(log)).mask(log)).toBe(log.replace(lines[1] ?? '', '*'.repeat(64)));
});

it.each(['hunter2', 'correct horse battery', 'a"b\\c\'d<e>&f', 'pä$$/wörd🔑', 'no-digits\\', 'long words '.repeat(20)])(
  'the value %j of a variable is masked in its usual encodings, and JSON stays valid',
  async (secret) => {
    vi.stubEnv('DB_PASS', secret);
    const masker = await projectMasker();
    const bytes = Buffer.from(secret);
    const forms = [
      secret,
      bytes.toString('latin1'),
      JSON.stringify(secret).slice(1, -1),
      escape(secret),
      encodeURIComponent(secret),
      String(new URLSearchParams({ q: secret })).slice(2),
      secret.replaceAll("'", "''"),
      bytes.toString('hex').toUpperCase(),
    ];
    for (const form of forms) expect(JSON.parse(masker.mask(JSON.stringify(`(${form})`))), form).toMatch(/^\(\*+\)$/);
    for (const user of ['a:', 'ab:', 'abc:'])
      expect(masker.mask(Buffer.from(user + secret).toString('base64url'))).toMatch(/^.{3,6}\*+.?$/);
  },
);

it('the secrets of a .env file are known, and its other settings are not', () => {
  const lines = [
    'export DB_PASS="two words" # local',
    'SMTP_PASSWORD=before#after',
    'DATABASE_URL=postgres://app:p%40ss-word@localhost/app',
    `HOOK=https://hooks.invalid/${value}`,
    'TLS_KEY=/etc/n1/tls.key',
    'AUTH_METHOD=scram-sha-256',
    'KEY_DISTRIBUTION=read-heavy',
    'SEED=740001',
    'DB_PASSWORD_PROD=winter-garden-lamp',
    'REDIS_AUTH=mango-river-stone',
    'PASSWORD_MIN_LENGTH=12',
    'API_TOKEN=${OTHER}',
  ];
  expect(new Set(secretsOfEnvFile(lines.join('\n')).map(([, secret]) => secret))).toEqual(
    new Set([
      'two words',
      'before',
      'before#after',
      'p%40ss-word',
      'p@ss-word',
      value,
      'winter-garden-lamp',
      'mango-river-stone',
    ]),
  );
});

it('a mask never ends or begins within an escape of JSON', () => {
  const masker = new SecretMasker();
  masker.addKnown('DB_PASS', 'n0t-real\\');
  expect(JSON.parse(masker.mask(JSON.stringify('\n0t-real"')))).toMatch(/^\*+"$/);
});

it.each(['utf8', 'latin1'] as const)('the ends of a shortened passphrase are masked in %s', (encoding) => {
  const masker = new SecretMasker();
  masker.addKnown('DB_PASS', 'correct-horse-on-the-road-home');
  const read = (text: string) => Buffer.from(text).toString(encoding);
  expect(masker.mask(read('"op…-road-home", correct-h…'))).toBe(read('"op…**********", *********…'));
});

it.each([
  ['flag', "run: () => ({ command: ['server', '--password', 'only-words'] })"],
  ['env', "run: () => ({ command: ['server'], env: { DB_PASS: 'only-words' } })"],
  ['files', "run: () => ({ command: ['server'] }), files: () => ({ 'a.conf': 'requirepass only-words' })"],
  ['env_file', "compose: { file: 'listing.yml', nodes: ['web'] }"],
])('a secret of the definition need not look random: %s', async (name, fields) => {
  writeFileSync(join(root, 'listing.yml'), 'services: { web: { image: web, env_file: [variables] } }');
  writeFileSync(join(root, 'variables'), 'DB_PASS=only-words');
  expect((await projectMasker({ system: writeDefinition(name, fields) })).mask('only-words')).toBe('**********');
});

function writeDefinition(name: string, fields: string): string {
  const module = join(root, `${name}.mjs`);
  const common = "name: 'leaky', port: 7000, workloads: ['register'], client: () => ({})";
  writeFileSync(
    module,
    `import { defineSystem } from 'clew/system';\nexport const system = defineSystem({ ${common}, ${fields} });`,
  );
  return module;
}

const running = (program: string): string => `run: ({ settings }) => (${program})`;

it.each([
  ['argument', running("{ command: ['server', '--config=server.yml'] }")],
  ['variable', running("{ command: ['server'], env: { CONFIG: 'server.yml' } }")],
  [
    'variation',
    `variations: { auth: ['off', '${value}'] }, ${running("{ command: ['server', '--token', settings.auth ?? 'off'] }")}`,
  ],
  ['compose', "compose: { file: 'server.yml', nodes: ['web'] }"],
])("a secret in a server's configuration is masked without its label: %s", async (name, fields) => {
  const module = writeDefinition(name, fields);
  writeFileSync(join(root, 'server.yml'), `services: { web: { image: web, environment: { TOKEN: ${value} } } }`);
  expect((await projectMasker({ system: module })).mask(value)).toBe('*'.repeat(value.length));
});

it('fencing tokens, words and paths are no secrets', async () => {
  const line =
    '{"token":123456789012345,"reason":"the token regressed: token=17,holder=n1","password":"/run/db1/password"}';
  expect((await maskerOf(line)).mask(line)).toBe(line);
});
