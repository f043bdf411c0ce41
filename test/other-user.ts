/** Connects to a port of the test's own as another user of this machine. */

import { execa } from 'execa';

export const canBeOtherUser = process.platform === 'linux' && process.getuid?.() === 0;

/** The first bytes that the server sends; empty if it closes the connection. */
export async function answerToOtherUser(address: string, request: string): Promise<string> {
  const script = `process.setuid(65534);
    const socket = net.connect(${new URL(`tcp://${address}`).port}, '127.0.0.1').on('error', () => {});
    socket.write(${JSON.stringify(request)});
    socket.once('data', (bytes) => process.stdout.write(bytes, () => process.exit()));`;
  return (await execa(process.execPath, ['-e', script], { timeout: 20_000 })).stdout;
}
