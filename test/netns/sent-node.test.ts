/** A host without Node.js gets this machine's. A shell in a mount namespace stands in for `ssh`. */

import { expect, it, onTestFinished } from 'vitest';
import { sharedLibrariesOf } from '../../src/cluster/shared-libraries.ts';
import { executeOn } from '../../src/cluster/ssh/commands.ts';
import { startSession } from '../../src/cluster/ssh/session.ts';

const libraries = await sharedLibrariesOf(process.execPath);

/** Hides each file of its arguments, and each other library of that name that the loader knows. */
const hide = `for file; do
  for one in "$file" $(/sbin/ldconfig -p | grep -F "\${file##*/} " | sed 's/.* => //'); do mount --bind /dev/null "$one"; done
done; exec sh`;

it.each([[[]], [['libstdc++.so.6']], [['libgcc_s.so.1', 'libstdc++.so.6']]])(
  'a host that lacks %j gets just those, and only Node.js uses them',
  async (lacking) => {
    const files = lacking.map((name) => libraries.get(name) ?? name);
    const shell = ['env', '-u', 'LD_LIBRARY_PATH', 'unshare', '-rm', 'sh', '-ec', hide, 'sh', ...files] as const;
    const session = await startSession({ name: 'bare', shell, node: null, onLost: () => undefined });
    onTestFinished(() => session.end());
    const printed = async (...command: [string, ...string[]]) =>
      (await executeOn(session, { command, cwd: session.directory, env: {} }, () => undefined)).trim();

    expect(await printed('ls', 'lib')).toBe(lacking.join('\n'));
    const forks = "String(child_process.execFileSync(process.execPath, ['--version']))";
    expect(await printed(session.node, '-p', forks)).toBe(process.version);
    expect(await printed('sh', '-c', 'echo "${LD_LIBRARY_PATH-unset}"')).toBe('unset');
  },
);
