/** Builds images without Docker. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { pack, type Header } from 'tar-stream';
import { digestOf } from '../../../src/cluster/images/store.ts';

export type TarEntry = Partial<Header> & { readonly name: string; readonly content?: Buffer | string };

export function tarOf(entries: readonly TarEntry[]): Promise<Buffer> {
  const archive = pack();
  for (const { content = '', ...header } of entries) archive.entry({ mtime: new Date(1e12), ...header }, content);
  archive.finalize();
  return buffer(archive);
}

export const configOf = (layers: readonly Buffer[], architecture = 'amd64', command?: readonly string[]): string =>
  JSON.stringify({
    os: 'linux',
    architecture,
    config: { Env: ['OF_IMAGE=yes'], Cmd: command },
    rootfs: { diff_ids: layers.map((layer) => `sha256:${digestOf(layer)}`) },
  });

/** As `docker save` writes it. */
export function savedImage(name: string, layers: readonly Buffer[], command?: readonly string[]): Promise<Buffer> {
  const config = configOf(layers, 'amd64', command);
  const files = layers.map((content, i) => ({ name: `${i}/layer.tar`, content }));
  const manifest = {
    Config: `${digestOf(config)}.json`,
    RepoTags: [`${name}:latest`],
    Layers: files.map((file) => file.name),
  };
  return tarOf([
    ...files,
    { name: manifest.Config, content: config },
    { name: 'manifest.json', content: JSON.stringify([manifest]) },
  ]);
}

/** Collects the blobs of an OCI archive of the image `app`. */
export function ociArchive() {
  const blobs: TarEntry[] = [];
  const put = (value: object | string) => {
    const content = Buffer.isBuffer(value) || typeof value === 'string' ? value : JSON.stringify(value);
    blobs.push({ name: `blobs/sha256/${digestOf(content)}`, content });
    return { digest: `sha256:${digestOf(content)}` };
  };
  const finish = (manifests: readonly object[], more: readonly TarEntry[] = []): Promise<Buffer> => {
    const named = { ...put({ manifests }), annotations: { 'io.containerd.image.name': 'app' } };
    return tarOf([...blobs, { name: 'index.json', content: JSON.stringify({ manifests: [named] }) }, ...more]);
  };
  return { put, finish };
}

/** A layer with this machine's static BusyBox. */
export function busyboxLayer(more: readonly TarEntry[] = []): Promise<Buffer> {
  const applets = execFileSync('/bin/busybox', ['--list'], { encoding: 'utf8' }).trim().split('\n');
  return tarOf([
    ...applets.map((name): TarEntry => ({ name: `bin/${name}`, type: 'symlink', linkname: 'busybox' })),
    { name: 'bin/busybox', mode: 0o755, content: readFileSync('/bin/busybox') },
    { name: 'tmp', type: 'directory', mode: 0o1777 },
    { name: 'etc/passwd', content: 'root:x:0:0::/root:/bin/sh\napp:x:7:8::/home/app:/bin/sh\n' },
    ...more,
  ]);
}

/** Writes the image `busybox`. */
export async function saveBusybox(path: string, more: readonly TarEntry[] = []): Promise<void> {
  writeFileSync(path, await savedImage('busybox', [await busyboxLayer(more)]));
}
