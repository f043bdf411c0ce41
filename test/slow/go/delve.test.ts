/** `clew debug` with real Delve. It needs `go` and `dlv`: `go install github.com/go-delve/delve/cmd/dlv@v1.28.0`. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { findTool } from '../../../src/cluster/tools.ts';
import { clewAlone } from '../../cli/clew.ts';
import { defineIdCluster, requestsPlan, storeRun } from '../../cli/debugged-run.ts';
import { inRepository } from '../../go/go.ts';
import { canSimulate } from '../../sim/linux/compile.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('delve');

function build(name: string, ...flags: readonly string[]): string {
  const program = join(folder, name);
  const options = { cwd: inRepository('test/go/programs'), env: { ...process.env, CGO_ENABLED: '0' } };
  execFileSync('go', ['build', '-trimpath', '-buildvcs=false', ...flags, '-o', program, './checkpoint'], options);
  return program;
}

// In CI, a missing Delve is a failure.
describe.runIf(canSimulate && (findTool('dlv') !== null || process.env['CI'] !== undefined))(
  'a stripped Go program',
  () => {
    let stored: Awaited<ReturnType<typeof storeRun>>;
    const delve = (commands: readonly string[], ...more: readonly string[]) =>
      clewAlone(
        [
          'debug',
          ...stored.run,
          '--node',
          'n2',
          '--at',
          '0.25',
          '--debugger',
          'dlv',
          ...more,
          '--',
          '--allow-non-terminal-interactive',
        ],
        { XDG_CONFIG_HOME: folder },
        `${commands.join('\n')}\n`,
      );

    beforeAll(async () => {
      const system = defineIdCluster(folder, build('stripped', '-ldflags=-s -w'));
      const faults = [
        { kind: 'hold', node: 'n2', site: 'entry of main.advance', stops: 'thread', atMs: 350, untilMs: 450 },
        { kind: 'kill', node: 'n2', atMs: 650, untilMs: 750 },
      ];
      stored = await storeRun(requestsPlan(system, faults), join(folder, 'run'));
    });

    it('stops Delve at a conditional breakpoint, also after a restart, and the hash stays', async () => {
      const commands = [
        ...['break main.advance', 'condition 1 main.last.v == 42', 'continue', 'print main.last.v', 'stepout', 'next'],
        ...['goroutines', 'condition 1 main.last.v == 82', 'continue', 'print main.applied.v', 'clearall', 'continue'],
      ];
      const { code, stdout } = await delve(commands, '--symbols', build('symbols'));
      expect(stdout).toMatch(
        /main\.advance\(\)[^]*\b42\n[^]*main\.main\(\)[^]*time\.Sleep[^]*n2 has restarted[^]*\b9\n/,
      );
      expect(stdout).toContain(stored.same);
      expect(code).toBe(0);
    });

    it('has its functions without a copy with symbols', async () => {
      const { stdout, stderr } = await delve(['break main.advance', 'continue', 'exit']);
      expect(stderr).toContain('pass it as --symbols');
      expect(stdout).toMatch(/> .*main\.advance\(\) .*main\.go:16/);
      expect(stdout).toContain(stored.same);
    });
  },
);
