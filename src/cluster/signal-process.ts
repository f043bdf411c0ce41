/** Sends signals, also the two that process 1 of a container ignores when they come from inside its namespace. */

import { spawnSync } from 'node:child_process';

const ptraceCalls: Readonly<Record<string, number>> = { x64: 101, arm64: 117 };

/**
 * The kernel sends them on behalf of a tracer. With PTRACE_SEIZE (0x4206) and PTRACE_O_EXITKILL, the tracer's exit kills
 * the process. After PTRACE_ATTACH (16), PTRACE_DETACH (17) passes on the SIGSTOP (19) that has stopped it.
 */
const byTracer: Readonly<Record<string, string>> = {
  SIGKILL: 'syscall($ptrace, 0x4206, 1, 0, 1 << 20) == 0 or die "$!\\n"',
  SIGSTOP: `syscall($ptrace, 16, 1, 0, 0) == 0 or die "$!\\n";
    while (waitpid(1, 0x40000000) == 1) {
      my $signal = (\${^CHILD_ERROR_NATIVE} >> 8) & 0xff;
      exit(syscall($ptrace, 17, 1, 0, 19) == 0 ? 0 : 1) if $signal == 19;
      syscall($ptrace, 7, 1, 0, $signal);
    }`,
};

export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  const script = pid === 1 ? byTracer[signal] : undefined;
  if (script === undefined) return void process.kill(pid, signal);
  const program = `my $ptrace = ${ptraceCalls[process.arch] ?? -1}; ${script}`;
  const { status, error, stderr } = spawnSync('perl', ['-e', program], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`can't send ${signal} to process 1: ${error?.message ?? stderr.trim()}`);
}
