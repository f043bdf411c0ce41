/** The isolation of simulated Linux programs from the real machine, and the messages that Clew prints about them. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem } from '../../../src/definitions/define.ts';
import type { Program, ServerSystem } from '../../../src/definitions/server.ts';
import { installationChange, refuseChosenCommands } from '../../../src/runner/build/native-programs.ts';
import { whyNotSimulated } from '../../../src/sim/programs/kinds.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { Results } from '../../../src/runner/check/results.ts';
import { noteUnsupported } from '../../../src/runner/check/unsupported-calls.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, canSimulate, compile } from './compile.ts';
import { simulated } from './simulated.ts';

const folder = temporaryFolder('linux-machine');

const running = (run: NonNullable<ServerSystem['run']>) =>
  defineSystem({ name: 'native', workloads: ['register'], port: 1, install: 'make', run, client: () => ({}) });
const sh = (script: string): readonly string[] => ['/bin/sh', '-c', script];

function runBuiltWith(flags: string) {
  const source = join(folder, `${flags.replaceAll(/\W/g, '')}.c`);
  writeFileSync(source, 'int main(int count, char **words) { return count + 1 - 2 / count; }');
  return simulated([compile(source, folder, ...flags.split(' '))]);
}

describe.runIf(canSimulate)('a simulated Linux program', () => {
  it('sees its real folder, but writes only to the simulated disk', async () => {
    writeFileSync(join(folder, 'old'), 'real\n');
    const { lines } = await simulated(sh('echo more >> old; echo new > new; cat old new; rm old'), {
      directory: folder,
    });
    expect(lines).toEqual(['real', 'more', 'new']);
    expect([readFileSync(join(folder, 'old'), 'utf8'), existsSync(join(folder, 'new'))]).toEqual(['real\n', false]);
  });

  it('has virtual time, and random numbers from the seed', async () => {
    const run = async (seed: number) => (await simulated(sh('sleep 3000; date; od -N8 /dev/urandom'), { seed })).lines;
    const [first, again, other] = [await run(1), await run(1), await run(2)];
    expect(first[0]).toBe('Thu Jan  1 00:50:00 UTC 2026');
    expect(again).toEqual(first);
    expect(other[1]).not.toBe(first[1]);
  });

  it('loses in a power cut what it has not synced', async () => {
    const { host } = await simulated(sh('echo a > all; sync; echo a > kept; sync kept; echo b | tee -a kept all'));
    host.losePower();
    expect(host.disk.find('/work-here/all', '')).toMatchObject({ size: 2 });
    expect(host.disk.find('/work-here/kept', '')).toMatchObject({ size: 2 });
  });

  it('finds /run empty after a power cut, and the pids and the uptime at their start', async () => {
    const argv = sh('echo $$ $(cut -d. -f1 /proc/uptime) $(ls /run); touch /run/lock; sync; sleep 100');
    const { lines } = await simulated(argv, { afterPowerCut: argv });
    expect(lines).toEqual([expect.stringMatching(/^\d+ \d+$/), lines[0]]);
  });

  it.each([
    ['echo a | (sleep 1; cat /dev/stdin)', 'a'],
    [`setpriv --reuid 65534 bash -c 'cat <(echo a)'`, 'a'],
    ['setpriv --reuid 65534 --regid 8 --clear-groups id -G', '8'],
    [
      'setpriv --reuid 9 --nnp --inh-caps=-all,+kill --ambient-caps=-all,+kill --bounding-set=-all,+kill setpriv -d | grep -c ": kill$"',
      '3',
    ],
    ['chroot --userspec=65534 / id -u', '65534'],
    ['mkdir d; chgrp 8 d; chmod g+s d; mkdir d/e; touch d/e/f; stat -c %g d/e/f', '8'],
  ])('runs `%s`, as the entry points of images do', async (script, output) => {
    expect((await simulated(sh(script))).lines).toEqual([output]);
  });

  it('gets the inode number of a deleted file once that is closed', async () => {
    const script = 'new() { touch $1; stat -c %i $1; }; new a; exec 3<a; rm a; new b; exec 3<&-; new c';
    const [first, whileOpen, afterClose] = (await simulated(sh(script))).lines;
    expect(whileOpen).not.toBe(first);
    expect(afterClose).toBe(first);
  });

  it.runIf(canCompile).each([
    ['-fsanitize=address', 'AddressSanitizer'],
    ['-fsanitize=thread', 'ThreadSanitizer'],
    ['-fsanitize=leak', 'LeakSanitizer'],
    ['-fsanitize=address -static-libasan -s', 'AddressSanitizer'],
    ['-fsanitize=thread -static-libtsan -s', 'ThreadSanitizer'],
  ])('is refused by name with %s', async (flags, name) => {
    const { how, usage } = await runBuiltWith(flags);
    expect([how, ...usage.unsupported]).toEqual(['code 127', `the runtime of ${name} (ENOTSUP)`]);
  });

  it.runIf(canCompile)('runs with -fsanitize=undefined', async () => {
    const { how, usage } = await runBuiltWith('-fsanitize=undefined');
    expect([how, ...usage.unsupported]).toEqual(['code 0']);
  });

  it('gets ENOSYS for an unknown system call, which the verdict names', async () => {
    const { how, usage } = await simulated(sh('unshare -u true'));
    const results = new Results({
      linear: { valid: false, reason: 'a stale read' },
      crashes: { valid: false, reason: 'n1 crashed' },
      stats: { valid: 'unknown' },
    });
    noteUnsupported(results, usage);
    const verdicts = results.verdicts();
    expect(how).toBe('code 1');
    expect(verdicts['stats']?.reason).toContain('unshare');
    expect(verdicts['linear']?.reason).toBe('a stale read');
    expect(verdicts['system-calls']?.reason).toContain('unshare');
    expect(verdicts['crashes']?.reason).toMatch(/^n1 crashed .*the system call unshare \(ENOSYS\)/);
  });

  it('has its files recorded, so that a replay can say which have changed', async () => {
    const record = async (text: string) => {
      writeFileSync(join(folder, 'input'), text);
      return (await simulated(sh('cat input'), { directory: folder })).usage.installation();
    };
    const [recorded, later] = [await record('one'), await record('another')];
    expect(installationChange(recorded, recorded)).toBeNull();
    const files = { ...later.files, '/no/such/file': '0' };
    expect(installationChange({ ...later, files }, later)).toContain('other files (/no/such/file)');
    const moved = Object.entries(later.files).map(([path, digest]) => [path.replace(folder, '/old'), digest] as const);
    expect(installationChange({ ...later, files: Object.fromEntries(moved) }, later)).toContain(
      `recorded with the same files at other paths (now ${join(folder, 'input')})`,
    );
    expect(installationChange(recorded, later)).toContain(`other files (${join(folder, 'input')})`);
    expect(installationChange({ ...later, features: `${later.features} amx_new` }, later)).toContain(
      'this one lacks amx_new',
    );
  });

  it.runIf(existsSync('/var/lib/dpkg/status'))('finds the folders of packages below /var, but empty', async () => {
    const { lines } = await simulated(sh('cd ../var/lib/dpkg && touch new && ls'));
    expect(lines).toEqual(['new']);
  });

  it('is looked for under the settings of the run', () => {
    const system = running(({ settings: { server = 'no-such-server' } }) => ({ command: [server as string] }));
    expect(whyNotSimulated(system, import.meta.filename, { server: 'sh' })).toBeNull();
  });

  it('must be installed', () => {
    const why = (program: Program): string | null =>
      whyNotSimulated(
        running(() => program),
        import.meta.filename,
      );
    expect(why({ command: ['sh'] })).toBeNull();
    expect(why({ command: ['no-such-server'] })).toBe(
      'it runs "no-such-server", which is not on this machine (to install it: make)',
    );
  });
});

it('a stored plan may not choose the command of a native program', async () => {
  const system = running(({ settings }) => ({ command: ['server', ...((settings['flags'] ?? []) as string[])] }));
  const check = (settings: RunPlan['settings']): Promise<void> =>
    refuseChosenCommands(
      { system: 'native', settings },
      { system: normalize(system), module: import.meta.filename },
      'the run',
    );
  await expect(check({ flags: ['--exec'] })).rejects.toThrow('name the system yourself: --system native');
  await expect(check({ isolation: 'serializable' })).resolves.toBeUndefined();
});
