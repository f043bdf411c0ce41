/**
 * Writes to the code of another process with ptrace, on kernels that forbid that through /proc/PID/mem
 * (`proc_mem.force_override`). Node.js can't make this system call, but Perl can.
 */

import { spawnSync } from 'node:child_process';

import { probeEnvironment } from './tools.ts';
import type { Patch } from './vdso.ts';

const wordBytes = 8;
const notStoppedCode = 75;

/**
 * Its arguments are a pid, and pairs of an address and a word. On x86-64, ptrace is call 101. PTRACE_SEIZE (0x4206) leaves
 * a stopped process stopped, and so does the tracer's exit. PTRACE_POKETEXT (4) fails with ESRCH (3) until it has stopped.
 */
const script = `
my $pid = 0 + shift;
syscall(101, 0x4206, $pid, 0, 0) == 0 or die "$!\\n";
my $waits = 0;
while (my ($address, $word) = splice(@ARGV, 0, 2)) {
  until (syscall(101, 4, $pid, 0 + $address, unpack('q', pack('H*', $word))) == 0) {
    die "$!\\n" if $! != 3;
    exit ${notStoppedCode} if ++$waits > 20;
    select(undef, undef, undef, 0.001);
  }
}`;

/**
 * Applies the patches in order. `image` is the memory at `start`, and the process must have got SIGSTOP. Returns false, with
 * nothing written, if it has yet to stop, as while it waits for a disk.
 */
export function writeByPtrace(pid: number, start: number, image: Buffer, patches: readonly Patch[]): boolean {
  const patched = Buffer.from(image);
  const words: string[] = [];
  for (const { at, bytes } of patches) {
    bytes.copy(patched, at);
    for (let offset = at - (at % wordBytes); offset < at + bytes.length; offset += wordBytes)
      words.push(String(start + offset), patched.toString('hex', offset, offset + wordBytes));
  }
  const options = { env: probeEnvironment(), encoding: 'utf8' } as const;
  const { status, error, stderr } = spawnSync('perl', ['-e', script, String(pid), ...words], options);
  if (status === 0 || status === notStoppedCode) return status === 0;
  const problem =
    error === undefined
      ? `which failed (${stderr.trim()}): run Clew as root, outside any debugger`
      : `for which Perl did not start (${error.message}): install perl`;
  throw new Error(`this kernel allows changes to code only through ptrace, ${problem}`);
}
