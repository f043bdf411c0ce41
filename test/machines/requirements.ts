/** Refuses a machine on which these tests can't run, before any of them starts. */

import { findTool } from '../../src/cluster/tools.ts';

const packages = { mmdebstrap: 'mmdebstrap', 'qemu-system-x86_64': 'qemu-system-x86', cpio: 'cpio', gcc: 'gcc' };

export function setup(): void {
  if (process.getuid?.() !== 0) throw new Error('the tests of other machines need root on Debian or Ubuntu');
  const missing = Object.entries(packages).flatMap(([tool, name]) => (findTool(tool) === null ? name : []));
  if (missing.length > 0) throw new Error(`run ".ci/run release machines", which installs ${missing.join(', ')}`);
}
