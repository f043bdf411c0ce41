import { vi } from 'vitest';
import { loadCommand } from '../../src/cli/commands.ts';
import { stderr } from '../../src/cli/terminal.ts';

/** Parses a command line without running it. */
export async function parse(line: string, ...more: readonly string[]) {
  const [name = '', ...args] = line.split(' ');
  const command = (await loadCommand(name)).action(() => undefined);
  const write = vi.spyOn(stderr, 'write').mockReturnValue();
  try {
    await command.parseAsync([...args, ...more], { from: 'user' });
    return { values: command.opts(), printed: write.mock.calls.flat().join('') };
  } finally {
    write.mockRestore();
  }
}
