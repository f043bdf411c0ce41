/** Reading images from archives and layouts. */

import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { afterEach, expect, it, vi } from 'vitest';
import { loadImage, type Image } from '../../src/cluster/images/load.ts';
import { contentPath, digestOf, digestOfValue } from '../../src/cluster/images/store.ts';
import { decompressed } from '../../src/cluster/images/streams.ts';
import { childrenAt, nodeAt } from '../../src/cluster/images/tree.ts';
import { configOf, ociArchive, savedImage, tarOf } from '../sim/containers/archives.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('images');
afterEach(() => vi.unstubAllEnvs());

function load(archive: Buffer): Promise<Image> {
  const path = join(folder, `${randomUUID()}.tar`);
  writeFileSync(path, archive);
  vi.stubEnv('CLEW_IMAGES', path);
  return loadImage('docker.io/library/app', () => undefined);
}

function textAt({ root }: Image, path: string): string | undefined {
  const node = nodeAt(root, path);
  return node?.kind === 'file' ? readFileSync(contentPath(node.digest), 'utf8') : undefined;
}

it('upper layers replace, hide and link the files of lower ones', async () => {
  const lower = await tarOf([
    { name: 'a', content: 'old' },
    { name: 'gone' },
    { name: 'opaque/old' },
    { name: 'usr/lib/x' },
    { name: 'lib', type: 'symlink', linkname: 'usr/lib' },
  ]);
  const upper = await tarOf([
    { name: 'a', content: 'new', uid: 7, mode: 0o4755 },
    { name: 'b', type: 'link', linkname: 'a' },
    ...['.wh.gone', 'opaque/new', 'opaque/.wh..wh..opq', 'lib/y'].map((name) => ({ name })),
  ]);
  const image = await load(gzipSync(await savedImage('app', [lower, await tarOf([]), upper])));
  const names = ['/', '/opaque', '/usr/lib'].map((path) =>
    [...(childrenAt(image.root, path)?.keys() ?? [])].sort().join(),
  );
  expect(names).toEqual(['a,b,lib,opaque,usr', 'new', 'x,y']);
  expect(textAt(image, '/b')).toBe('new');
  expect(nodeAt(image.root, '/b')).toMatchObject({ uid: 7, mode: 0o4755, links: 2 });
});

it('names and links that lead outside stay in the image', { tags: ['posix'] }, async () => {
  const layer = await tarOf([
    { name: `../../../../..${folder}/one`, content: '1' },
    { name: 'out', type: 'symlink', linkname: folder },
    { name: 'out/two', content: '2' },
  ]);
  const image = await load(await savedImage('app', [layer]));
  const paths = [join(folder, 'one'), join(folder, 'two')];
  expect(paths.map((path) => textAt(image, path))).toEqual(['1', '2']);
  expect(paths.filter(existsSync)).toEqual([]);
});

it('an OCI layout with compressed layers is the same image as its archive', async () => {
  const first = await tarOf([{ name: 'a', content: 'a' }]);
  const second = await tarOf([{ name: 'b', content: Buffer.alloc(3e6, 'b') }]);
  const layout = join(folder, 'app');
  mkdirSync(join(layout, 'blobs/sha256'), { recursive: true });
  const blob = (content: Buffer | string) => {
    writeFileSync(join(layout, 'blobs/sha256', digestOf(content)), content);
    return { digest: `sha256:${digestOf(content)}` };
  };
  const manifest = blob(
    JSON.stringify({
      config: blob(configOf([first, second])),
      layers: [gzipSync(first), zstdCompressSync(second)].map(blob),
    }),
  );
  const annotations = { 'org.opencontainers.image.ref.name': '2' };
  writeFileSync(join(layout, 'index.json'), JSON.stringify({ manifests: [{ ...manifest, annotations }] }));
  vi.stubEnv('CLEW_IMAGES', layout);
  const { root, digest } = await loadImage('app:2', () => undefined);
  expect(await load(await savedImage('app', [first, second]))).toMatchObject({ root, digest });
});

it('an image is copied again only if the cache has lost a file of it', async () => {
  const content = randomUUID();
  await load(await savedImage('app', [await tarOf([{ name: 'a', content }])]));
  const say = vi.fn<(line: string) => void>();
  await loadImage('app', say);
  expect(say).not.toHaveBeenCalled();
  rmSync(contentPath(digestOf(content)));
  expect(textAt(await loadImage('app', say), '/a')).toBe(content);
});

it.each<[string, (archive: Buffer) => Buffer]>([
  ['is empty', () => Buffer.alloc(0)],
  ['is no archive', () => Buffer.alloc(2000, 'text')],
  ['ends in a header', (archive) => archive.subarray(0, 700)],
  ['ends in a file', (archive) => archive.subarray(0, 1.5e6)],
  ['ends in its compression', (archive) => gzipSync(archive).subarray(0, 900)],
  ['has a wrong header in a layer', (archive) => archive.fill(1, 520, 530)],
  ['has a wrong byte in a file', (archive) => archive.fill(1, 5000, 5001)],
  [
    'has a wrong byte in its configuration',
    (archive) => archive.fill('A', archive.indexOf('amd64'), archive.indexOf('md64')),
  ],
])('an archive that %s is called damaged', async (_what, damage) => {
  const archive = await savedImage('app', [await tarOf([{ name: 'a', content: Buffer.alloc(2e6, 'a') }])]);
  await expect(load(damage(archive))).rejects.toThrow(/^the image archive \S+ is damaged: .+$/);
});

it.each([1, 7, 1e6])('all frames of a zstd stream are read from chunks of %i bytes', async (size) => {
  // One frame fills the decompressor's buffer exactly.
  const parts = [randomBytes(300), Buffer.alloc(2 ** 18), Buffer.alloc(0), Buffer.alloc(7e5, 'text'), randomBytes(9)];
  const skippable = ['502a4d1803000000010203', '', '5f2a4d1800000000', '', ''];
  const stream = Buffer.concat(
    parts.flatMap((part, i) => [
      Buffer.from(skippable[i] ?? '', 'hex'),
      zstdCompressSync(part, { params: { [constants.ZSTD_c_checksumFlag]: i % 2 } }),
    ]),
  );
  const chunks = Array.from({ length: Math.ceil(stream.length / size) }, (_, i) =>
    stream.subarray(i * size, (i + 1) * size),
  );
  expect(digestOf(await buffer(await decompressed(Readable.from(chunks))))).toBe(digestOf(Buffer.concat(parts)));
});

it('an index gives its image for amd64, whatever it lacks of other platforms and wherever it was saved', async () => {
  const { put, finish } = ociArchive();
  const imageFor = (architecture: string, layers: readonly Buffer[] = []) => ({
    ...put({ config: put(configOf(layers, architecture)) }),
    platform: { os: 'linux', architecture },
  });
  const absent = { digest: `sha256:${digestOf('absent')}` };
  const absentLayer = Buffer.from('absent');
  const others = [
    { ...absent, platform: { os: 'windows', architecture: 'amd64' } },
    { ...put({ config: absent }), platform: { os: 'linux', architecture: 's390x' } },
    imageFor('riscv64', [absentLayer]),
    imageFor('arm64'),
  ];
  const saved = [{ Config: `blobs/sha256/${digestOf(configOf([], 'arm64'))}`, RepoTags: ['app:latest'] }];
  for (const more of [[], [{ name: 'manifest.json', content: JSON.stringify(saved) }]])
    expect((await load(await finish([...others, imageFor('amd64')], more))).platform).toBe('linux/amd64');
  await expect(load(await finish([...others, imageFor('amd64', [absentLayer])]))).rejects.toThrow(
    'is damaged: the layer',
  );
  await expect(load(await finish(others.slice(0, 1)))).rejects.toThrow('is damaged: it lacks');
});

it('the deepest path within the limit can be copied, hashed and cached', async () => {
  const path = `${'d/'.repeat(255)}file`;
  const image = await load(await savedImage('app', [await tarOf([{ name: path, content: 'deep' }])]));
  const copy = deserialize(serialize(image)) as Image;
  expect([textAt(copy, path), digestOfValue(copy)]).toEqual(['deep', digestOfValue(image)]);
});
