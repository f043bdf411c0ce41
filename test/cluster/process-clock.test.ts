import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { clockSupport, processClock } from '../../src/cluster/process-clock.ts';
import { treeOf } from '../../src/cluster/process-tree.ts';

const found: { stop(): void }[] = [];
afterEach(() => {
  for (const one of found.splice(0)) one.stop();
});

/** A process that answers each line with what its clock says, minus the true time, in ms. */
async function teller(program: readonly string[]) {
  const [command = '', ...args] = program;
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  found.push({ stop: () => child.kill('SIGKILL') });
  const off = async (): Promise<number> => {
    child.stdin.write('\n');
    const [answer] = (await once(child.stdout, 'data')) as [Buffer];
    return Number(String(answer)) - Date.now();
  };
  await off();
  const clock = processClock(() => treeOf([child.pid as number]));
  found.push(clock);
  return { off, clock };
}

/** How late an answer may come on a busy machine. */
const busyMs = 10_000;

const node = [process.execPath, '-e', "process.stdin.on('data', () => console.log(Date.now()))"];
const perl = ['perl', '-MTime::HiRes=time', '-e', '$| = 1; while (<STDIN>) { printf "%d\\n", time() * 1000 }'];

/** Tells the time only if the functions that the kernel has beside that for the clock still work. */
const neighbours = `
#include <dlfcn.h>
#include <stdio.h>
#include <time.h>
int main(void) {
  void *vdso = dlopen("linux-vdso.so.1", RTLD_LAZY);
  int (*getcpu)(unsigned *, unsigned *, void *) = dlsym(vdso, "__vdso_getcpu");
  int (*getres)(clockid_t, struct timespec *) = dlsym(vdso, "__vdso_clock_getres");
  while (getchar() != EOF) {
    unsigned cpu = -1, node = -1;
    struct timespec resolution = {-1, -1}, now;
    int failed = getcpu(&cpu, &node, 0) | getres(CLOCK_REALTIME, &resolution);
    clock_gettime(CLOCK_REALTIME, &now);
    int is_right = !failed && cpu != -1 && node != -1 && resolution.tv_sec == 0 && resolution.tv_nsec > 0;
    printf("%lld\\n", is_right ? now.tv_sec * 1000LL + now.tv_nsec / 1000000 : 0LL);
    fflush(stdout);
  }
}`;

describe.runIf(clockSupport() === true)('the clock of a process', () => {
  it.each([
    ['Node.js', node],
    ['Perl', perl],
  ])('of %s jumps, drifts and is reset', { tags: ['long'] }, async (_name, program) => {
    const { off, clock } = await teller(program);
    clock.set({ offsetMs: 0, rate: 2 }, Date.now());
    await expect.poll(off).toBeGreaterThan(1000);
    clock.set({ offsetMs: -3_600_000, rate: 1 }, Date.now());
    expect(Math.abs((await off()) + 3_600_000)).toBeLessThan(busyMs);
    expect(clock.skewMs()).toBe(-3_600_000);
    clock.set({ offsetMs: 0, rate: 1 }, Date.now());
    expect(Math.abs(await off())).toBeLessThan(busyMs);
  });

  it.runIf(spawnSync('cc', ['--version']).status === 0)(
    'jumps, and the other functions of the vDSO still work',
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'clew-clock-'));
      found.push({ stop: () => rmSync(folder, { recursive: true }) });
      const program = join(folder, 'neighbours');
      const built = spawnSync('cc', ['-x', 'c', '-', '-o', program, '-ldl'], { input: neighbours, encoding: 'utf8' });
      expect(built.stderr).toBe('');
      const { off, clock } = await teller([program]);
      clock.set({ offsetMs: 3_600_000, rate: 1 }, Date.now());
      expect(Math.abs((await off()) - 3_600_000)).toBeLessThan(busyMs);
    },
  );

  it('is also skewed in children that start later', async () => {
    const { off, clock } = await teller([
      'sh',
      '-c',
      `read line; echo 0; exec "${process.execPath}" -e "process.stdin.on('data', () => console.log(Date.now()))"`,
    ]);
    clock.set({ offsetMs: 60_000, rate: 1 }, Date.now());
    await expect.poll(async () => Math.abs((await off()) - 60_000)).toBeLessThan(busyMs);
  });

  it('can be set and read while the process execs one program after another', { tags: ['long'] }, () => {
    const again = spawn('sh', ['-c', 'exec sh -c "$0" "$0"', 'exec sh -c "$0" "$0"'], { stdio: 'ignore' });
    found.push({ stop: () => again.kill('SIGKILL') });
    const clock = processClock(() => [again.pid ?? 0]);
    found.push(clock);
    for (let i = 1; i <= 1000; i++) {
      clock.set({ offsetMs: i, rate: 1 }, Date.now());
      expect(clock.skewMs()).toBe(i);
    }
    expect(again.exitCode).toBeNull();
  });
});
