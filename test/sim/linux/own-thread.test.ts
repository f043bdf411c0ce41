/** Clew pins its own thread and gives it a stub's traps. Nothing else in the process may notice. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canSimulate } from './compile.ts';
import { simulated } from './simulated.ts';

const profiles = temporaryFolder('profiles');

function inNode(module: string, script: string, ...flags: readonly string[]) {
  const code = `import * as tested from ${JSON.stringify(new URL(module, import.meta.url))}; ${script}`;
  return spawnSync(process.execPath, [...flags, '--input-type=module', '-e', code], { encoding: 'utf8' });
}

const allowedCores = (): string | undefined =>
  /^Cpus_allowed_list:\s*(.*)/m.exec(readFileSync('/proc/thread-self/status', 'latin1'))?.[1];

/** `(func (export "f") (drop (i32.load (i32.const 0))))`, with an empty memory. */
const outOfBounds = '0061736d01000000010401600000030201000503010000070501016600000a0a01080041002802001a0b';

describe.runIf(canSimulate)("Clew's thread", () => {
  it('has one core during a run, and all of its own afterwards', async () => {
    const before = allowedCores();
    let during: string | undefined;
    await simulated(['/bin/sh', '-c', 'echo; sleep 1'], { onLine: () => void (during = allowedCores()) });
    expect(during).toMatch(/^\d+$/);
    expect(allowedCores()).toBe(before);
  });

  it('reads the clock, starts processes and threads, and checks bounds while it has the traps', () => {
    const script = `
      import { execFileSync } from 'node:child_process';
      import { Worker } from 'node:worker_threads';
      const { f } = new WebAssembly.Instance(new WebAssembly.Module(Buffer.from('${outOfBounds}', 'hex'))).exports;
      const actions = [
        () => performance.now() > 0,
        () => String(execFileSync('/bin/echo', ['-n', 'child'])),
        () => { try { f(); } catch ({ name }) { return name; } },
        () => new Worker('console.log("worker")', { eval: true }).threadId > 0,
      ];
      console.log(...actions.map((action) => (tested.addon().setTraps(), action())));`;
    const expected = { status: 0, stdout: 'true child RuntimeError true\nworker\n' };
    expect(inNode('../../../src/sim/linux/addon.ts', script)).toMatchObject(expected);
  });

  it("has no traps under V8's profiler, which they would crash", () => {
    const flags = ['--cpu-prof', `--cpu-prof-dir=${profiles}`];
    const script = 'console.log(String(tested.addon()))';
    expect(inNode('../../../src/sim/linux/addon.ts', script, ...flags).stdout).toBe('null\n');
  });

  it('makes the same run without the addon', { tags: ['long'] }, async () => {
    const argv = ['/bin/sh', '-c', 'date +%N | cat'];
    const script = `console.log((await tested.simulated(${JSON.stringify(argv)})).hash);`;
    expect(inNode('./simulated.ts', script, '--no-addons').stdout.trim()).toBe((await simulated(argv)).hash);
  });
});
