/** A root file system of Debian's testing suite, which has newer engines and a newer kernel than its stable ones. */

import { hash } from 'node:crypto';
import { copyFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { userCache } from '../../src/core/cache-folders.ts';

export const checkout = resolve(import.meta.dirname, '../..');

const suite = 'forky';
const packages = [
  ...['docker.io', 'docker-cli', 'docker-compose', 'podman', 'crun', 'netavark', 'aardvark-dns'],
  ...['uidmap', 'passt', 'catatonit', 'fuse-overlayfs'],
  ...['iproute2', 'iptables', 'nftables', 'mount', 'kmod', 'e2fsprogs', 'busybox-static', 'libatomic1'],
];

/** Only unpacked, since installing a kernel would build an initramfs. Newer ones come in several packages. */
const unpackKernel = `
  export APT_CONFIG=$MMDEBSTRAP_APT_CONFIG; cd "$1/tmp"
  apt-get download $(apt-cache depends --recurse --important linux-image-amd64 | grep -E '^linux-(image|binary|modules|base)-[0-9]')
  for package in *.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$1"; rm "$package"; done
  cd "$1"/usr/lib/modules/*/kernel; rm -r sound drivers/gpu drivers/media drivers/net/wireless drivers/net/ethernet drivers/scsi
  chroot "$1" depmod "$(ls "$1/usr/lib/modules")"`;

/** It is built once, and stays in the user's cache. */
export async function debianRoot(): Promise<string> {
  const root = join(
    userCache(),
    `debian-${suite}-${hash('sha256', [...packages, process.version].join()).slice(0, 8)}`,
  );
  if (existsSync(root)) return root;
  const draft = `${root}.draft`;
  rmSync(draft, { recursive: true, force: true });
  const { stdout: mirrors } = await execa('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian'], {
    lines: true,
  });
  const options = ['--variant=apt', `--include=${packages.join()}`, `--customize-hook=${unpackKernel}`];
  // mmdebstrap ignores this machine's settings for its mirror.
  const { stdout: settings } = await execa('apt-config', ['dump', '--no-empty', 'Acquire'], { lines: true });
  options.push(
    ...settings.filter((line) => /^Acquire::(https?::|Check-)/.test(line)).map((line) => `--aptopt=${line}`),
  );
  // Its mounts end with the namespace, however it ends.
  await execa('unshare', [
    '--mount',
    'mmdebstrap',
    '--format=directory',
    ...options,
    suite,
    draft,
    ...mirrors.slice(0, 1),
  ]);
  // Debian's own Node.js is too old for Clew.
  copyFileSync(process.execPath, join(draft, 'usr/bin/node'));
  renameSync(draft, root);
  return root;
}
