// Starts servers of NATS, and removes them with their files when the script ends.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const folder = mkdtempSync(join(tmpdir(), 'nats-'));
const children = [];
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

function serverProgram() {
  // Older servers lack some of the bugs, so a script would report that the guarantee holds.
  const minor = /v2\.(\d+)/.exec(spawnSync('nats-server', ['-v']).stdout ?? '')?.[1];
  if (Number(minor) >= 14) return 'nats-server';
  const env = { ...process.env, GOBIN: folder };
  execFileSync('go', ['install', 'github.com/nats-io/nats-server/v2@v2.14.10'], { env, stdio: 'ignore' });
  return join(folder, 'nats-server');
}

const program = serverProgram();

export function startServer(...flags) {
  const child = spawn(program, flags, { stdio: 'ignore' });
  children.push(child);
  return child;
}
