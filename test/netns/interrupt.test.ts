import { execa } from 'execa';
import { expect, it } from 'vitest';
import { main } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('interrupt');

it('a test with scenarios exits after Ctrl-C while its nodes start', async () => {
  const words = [main, 'test', 'raft', '--cluster', 'netns', '--nodes', '3', '--store', store];
  const command = execa(process.execPath, words, { all: true, reject: false, timeout: 40_000, killSignal: 'SIGKILL' });
  command.all.on('data', (chunk: Buffer) => chunk.includes('starting: ') && command.kill('SIGINT'));
  const { timedOut, all } = await command;
  expect(all).toContain('interrupted by SIGINT');
  expect(timedOut, all).toBe(false);
});
