import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { canCompile, compile } from '../linux/compile.ts';
import { simulated } from '../nodejs/programs.ts';

const source = `
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
int main(int argc, char **argv) {
  struct sockaddr_un address = { AF_UNIX, "/tmp/server.sock" };
  int server = socket(AF_UNIX, SOCK_STREAM, 0);
  if (bind(server, (void *)&address, sizeof address) || listen(server, 1)) return 1;
  return argc > 1 ? pause() : 0;
}`;

describe.runIf(canCompile)('Node.js and the Unix socket of a Linux program', () => {
  const next = join(import.meta.dirname, 'unix-client.mjs');
  let folder = '';
  let server = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'clew-unix-'));
    writeFileSync(join(folder, 'server.c'), source);
    server = compile(join(folder, 'server.c'), folder);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('finds the name in use, and nobody behind it, after the server has ended', async () => {
    const { lines } = await simulated([server], { next });
    expect(lines).toEqual(['connect ECONNREFUSED', 'listen EADDRINUSE']);
  });

  it('is told that it cannot connect, where Linux would let it', async () => {
    await expect(simulated([server, 'wait'], { next })).rejects.toThrow(
      'the Unix socket /tmp/server.sock between Node.js and a Linux program',
    );
  });
});
