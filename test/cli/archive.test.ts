/** `clew archive`, on stores with made-up secrets. */

// @module-tag posix

import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { plainMarkdown } from '../../reports/text/github.ts';
import { writeArchive } from '../../src/runner/pack/archive.ts';
import { projectMasker } from '../../src/runner/pack/project-secrets.ts';
import { SecretMasker } from '../../src/runner/pack/secret-masker.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const root = temporaryFolder('archive');
const value = 'MadeUp'.padEnd(36, 'x7Yq2');
const token = `ghp_${value}`;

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
  const lines = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })).split('\n');
  const log = lines.map((name) => JSON.stringify({ name })).join('\n');
  expect((await maskerOf(log)).mask(log)).toBe(log.replace(lines[1] ?? '', '*'.repeat(64)));
});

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
  const module = join(root, `${name}.mjs`);
  writeFileSync(join(root, 'server.yml'), `services: { web: { image: web, environment: { TOKEN: ${value} } } }`);
  const common = "name: 'leaky', port: 7000, workloads: ['register'], client: () => ({})";
  writeFileSync(
    module,
    `import { defineSystem } from 'clew/system';\nexport const system = defineSystem({ ${common}, ${fields} });`,
  );
  expect((await projectMasker(module)).mask(value)).toBe('*'.repeat(value.length));
});

it('fencing tokens, words and paths are no secrets', async () => {
  const line = '{"token":123456789012345,"reason":"the token regressed","password":"/run/db1/password"}';
  expect((await maskerOf(line)).mask(line)).toBe(line);
});

it('an archive masks text, leaves out what it cannot mask or scan, and follows no link', async () => {
  const files = {
    'test.json': '{}',
    'trace.jsonl': JSON.stringify({ name: `é ${token}` }),
    'n1/data/server.conf': `token = ${token}`,
    'n1/data/snapshot-02:17:00': '\0harmless',
    'n1/data/wal': `\0${value}`,
    'n1/data/tls.key': 'made up',
    'n1/logs/old.log.gz': gzipSync(token),
    'n1/logs/old.zip': 'PK\u0003\u0004',
    'run.clewpack': 'damaged',
  };
  const [store, nights, output] = [join(root, 'store'), join(root, 'mine.json'), join(root, 'store.tar.gz')];
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(store, name)), { recursive: true });
    writeFileSync(join(store, name), content);
  }
  writeFileSync(nights, JSON.stringify({ reason: token }));
  symlinkSync(nights, join(store, 'link'));
  const { masked, leftOut } = await writeArchive({ store, nights, output, signal: new AbortController().signal });
  expect(masked).toEqual(['store/nights.json', 'store/n1/data/server.conf', 'store/trace.jsonl']);
  expect(leftOut).toHaveLength(5);
  expect((await execa('tar', ['-tzf', output], { lines: true })).stdout.toSorted()).toEqual(
    [...masked, 'store/n1/data/snapshot-02:17:00', 'store/test.json'].toSorted(),
  );
  const content = gunzipSync(readFileSync(output)).toString();
  expect(content).not.toContain('MadeUp');
  expect(content).toContain(`{"name":"é ${'*'.repeat(40)}"}`);
  expect(readFileSync(join(store, 'trace.jsonl'), 'utf8')).toContain(token);
});
