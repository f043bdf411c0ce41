/** A distribution's kernel has netem, and may refuse forced writes to /proc/PID/mem. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { compile } from '../sim/linux/compile.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { checkout } from './debian.ts';
import { runInGuest } from './guest/boot.ts';

const folder = temporaryFolder('guest');
let output = '';

function measured(name: string): Record<string, unknown> {
  const line = output.split('\n').find((one) => one.startsWith(`${name}: `));
  if (line === undefined) throw new Error(`the guest did not measure ${name}:\n${output}`);
  return JSON.parse(line.slice(name.length + 2)) as Record<string, unknown>;
}

beforeAll(async () => {
  const job = join(folder, 'job');
  mkdirSync(job);
  writeFileSync(join(job, 'saving.c'), '#include <unistd.h>\nvoid save() {} int main() { sleep(1); save(); }');
  compile(join(job, 'saving.c'), job);
  for (const name of ['mutex-polling', 'protected-pages'])
    compile(join(checkout, `test/sim/linux/programs/${name}.c`), job);
  const asUser = 'setpriv --reuid 1000 --regid 1000 --clear-groups';
  const support = `'clocks: ' + JSON.stringify(require('./src/cluster/process-clock.ts').clockSupportInNamespace())`;
  const script = `uname -r; node test/machines/guest/measure.ts
    echo 1 > /proc/sys/kernel/yama/ptrace_scope; ${asUser} node -p "${support}"
    echo 0 > /proc/sys/user/max_user_namespaces
    ${asUser} node -p "'denied: ' + JSON.stringify(require('./src/cluster/namespaces.ts').features().network)"`;
  output = await runInGuest(folder, script, 'proc_mem.force_override=never');
  process.stdout.write(`${output}\n`);
});

it('a process gets each skew, also for an ordinary user under Yama', () => {
  expect(measured('skews')).toEqual([0, 3600, -60, 0]);
  expect(measured('clocks')).toBe(true);
});

it('the simulator patches mutexes, and moves protected pages', () => {
  expect(measured('mutex-polling')).toEqual({ how: 'code 0', lines: [expect.stringMatching(/^\d+ rounds$/)] });
  expect(measured('protected-pages')).toEqual({ how: 'code 0', lines: ['moved'] });
});

it('a breakpoint makes a function a site', () => {
  expect(measured('sites')['how']).toBe('code 0');
  expect(measured('sites')['names']).toContainEqual(expect.stringContaining('save'));
});

it("netem keeps a link's packets and delay while another link's fault changes", () => {
  expect(measured('netem')).toBe(true);
  const { lost, changes, leastMs, medianMs } = measured('other link');
  expect({ lost, leastMs }).toEqual({ lost: 0, leastMs: 250 });
  expect(medianMs).toBeLessThan(255);
  expect(changes).toBeGreaterThan(15);
});

it('netem loses no packet when a delay changes or ends', () => {
  expect(measured('same link')).toMatchObject({ lost: 0, leastMs: 0 });
});

it('the advice names the sysctl that denies user namespaces', () => {
  expect(measured('denied')).toMatch(/sudo sysctl user.max_user_namespaces=10000$/);
});
