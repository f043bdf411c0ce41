/** Boots Debian's own kernel in QEMU, without a network device. */

import { cpSync, globSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { checkout, debianRoot } from '../debian.ts';

/** The root is on persistent memory: while the guest waited for a disk, its clock would race ahead. */
const rootDrivers = ['nfit', 'nd_pmem', 'ext4'];

const init = `#!/busybox sh
/busybox mount -t devtmpfs dev /dev
for module in /modules/*; do /busybox insmod "$module"; done
until /busybox mount -t ext4 /dev/pmem0 /root 2>/dev/null; do /busybox sleep 1; done
/busybox mount --move /dev /root/dev
exec /busybox switch_root /root /bin/bash /job/main.sh
`;

const mainOf = (script: string): string => `
export PATH=/usr/sbin:/usr/bin HOME=/root NODE_OPTIONS=--conditions=clew-source
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t tmpfs run /run; ln -s /proc/self/fd /dev/fd
cd /clew
{ ${script}
} </dev/null 2>&1 | cat
sleep 1; busybox poweroff -f
`;

async function makeInitramfs(root: string, release: string, folder: string): Promise<string> {
  const tree = join(folder, 'initramfs');
  for (const name of ['dev', 'root', 'modules']) mkdirSync(join(tree, name), { recursive: true });
  cpSync(join(root, 'usr/bin/busybox'), join(tree, 'busybox'));
  writeFileSync(join(tree, 'init'), init, { mode: 0o755 });
  const { stdout } = await execa('chroot', [root, 'modprobe', '-S', release, '--show-depends', '-a', ...rootDrivers]);
  for (const [i, path] of [...new Set(stdout.match(/(?<=^insmod )\S+/gm))].entries())
    await execa('xz', ['-dcf', join(root, path)], { stdout: { file: join(tree, `modules/${100 + i}.ko`) } });
  await execa('find . | cpio --quiet -o -H newc > ../initramfs.cpio', { shell: true, cwd: tree });
  return `${tree}.cpio`;
}

async function makeImage(root: string, folder: string): Promise<string> {
  const script = `
    mkdir -p layer/clew layer/job merged && mount -t overlay overlay -o "lowerdir=layer:$1" merged &&
    mount --bind "$2" merged/clew && mount --bind job merged/job && mkfs.ext4 -q -O ^has_journal -d merged root.img 6G`;
  await execa('unshare', ['--mount', 'sh', '-c', script, 'sh', root, checkout], { cwd: folder });
  return join(folder, 'root.img');
}

/**
 * Resolves to what the script has printed. It runs as root in the checkout, and has `folder`/job at /job. The guest's clock
 * counts instructions, so the load of this machine changes nothing that it measures.
 */
export async function runInGuest(folder: string, script: string, kernelOptions: string): Promise<string> {
  const root = await debianRoot();
  const [release = ''] = readdirSync(join(root, 'usr/lib/modules'));
  const [kernel = ''] = globSync([`${root}/boot/vmlinuz*`, `${root}/usr/lib/modules/*/vmlinuz*`]);
  writeFileSync(join(folder, 'job/main.sh'), mainOf(script));
  const image = await makeImage(root, folder);
  const options = {
    machine: 'pc,nvdimm=on',
    cpu: 'Nehalem,+fsgsbase,+xsave',
    m: '2G,slots=1,maxmem=16G',
    icount: 'shift=0,sleep=off',
    rtc: 'clock=vm',
    nic: 'none',
    display: 'none',
    serial: 'stdio',
    object: `memory-backend-file,id=root,mem-path=${image},size=${statSync(image).size}`,
    device: 'nvdimm,memdev=root',
    kernel,
    initrd: await makeInitramfs(root, release, folder),
    append: `console=ttyS0 loglevel=1 panic=-1 mitigations=off init_on_alloc=0 ${kernelOptions}`,
  };
  const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, value]);
  const { stdout } = await execa('qemu-system-x86_64', ['-nodefaults', '-no-reboot', ...args], {
    stdin: 'ignore',
    timeout: 1_500_000,
  });
  return stdout.replaceAll('\r', '');
}
